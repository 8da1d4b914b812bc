#!/bin/bash
# Prepares the directory that one image serves; see assets.py. The node's BusyBox runs this in that image.
# Arguments: ROOT PATH VIEW PREDECESSORS KEPT. The last two are lists of views.
#
#   ROOT/sets/DIGEST        the files of an image. They never change
#   ROOT/views/VIEW/sets    the view's own set, followed by those of the last release with other files
#   ROOT/views/VIEW/linked  those sets, and the sets of any release that has run beside this one
#   ROOT/views/VIEW/files   hard links to the files of the linked sets, which the tasks mount
#
# Each file appears by a rename or a link, so the script may be killed at any point.
# shellcheck disable=SC2046,SC2086  # The names of sets and views are hexadecimal.
set -eu -o pipefail
umask 022
root=$1 path=$2 view=$3 predecessors=$4 kept=$5
NO_FILES=3

# sets_of VIEW: print nothing if the view is gone.
sets_of() {
    [ ! -f "views/$1/sets" ] || cat "views/$1/sets"
}

# entries DIRECTORY [OPTION]
entries() {
    (cd "$1" && find . -mindepth 1 ${2:-} -print0)
}

# has_entry DIRECTORY ENTRY SET...
has_entry() {
    local directory=$1 entry=$2 set
    shift 2
    for set in "$@"; do
        if [ "$directory/$entry" -ef "sets/$set/$entry" ]; then return 0; fi
        if [ -d "$directory/$entry" ] && [ -d "sets/$set/$entry" ]; then return 0; fi
    done
    return 1
}

# may_share DIRECTORY ENTRY SET: fail if another release's entry would change what a server does with its own.
may_share() {
    case $2 in
        # Sprockets would choose any one of two releases' hidden manifests.
        ./.*) false ;;
        # A server sends a compressed file in place of the one that it is named after.
        *.br | *.gz | *.zst) [ ! -e "$1/${2%.*}" ] || [ "$1/${2%.*}" -ef "sets/$3/${2%.*}" ] ;;
    esac
}

# fill VIEW SET...: replace the files of other sets with these sets', its own first. A name keeps its file.
# A file goes only if it is seen to belong to another set, so the loss of a set costs no served file.
fill() {
    local directory=views/$1/files entry set
    shift
    mkdir -p "$directory"
    entries "$directory" -depth | while IFS= read -r -d '' entry; do
        if has_entry "$directory" "$entry" "$@"; then
            continue
        elif [ -d "$directory/$entry" ]; then
            rmdir "$directory/$entry" 2>/dev/null || true
        elif has_entry "$directory" "$entry" $all_sets; then
            # NFS cannot remove a file that is open on this node.
            rm "$directory/$entry" || true
        fi
    done
    echo "$@" >"${directory%/*}/linked"
    for set in "$@"; do
        [ -d "sets/$set" ] || continue
        entries "sets/$set" | while IFS= read -r -d '' entry; do
            [ "$set" = "$1" ] || may_share "$directory" "$entry" "$set" || continue
            if [ -e "$directory/$entry" ] || [ ! -d "$directory/${entry%/*}" ]; then
                continue
            elif [ -d "sets/$set/$entry" ]; then
                mkdir "$directory/$entry"
            else
                ln "sets/$set/$entry" "$directory/$entry"
            fi
        done
    done
}

# prune DIRECTORY NAME...: discard all other entries.
prune() {
    local directory=$1 entry
    shift
    for entry in "$directory"/*; do
        case " $* " in
            *" ${entry##*/} "*) ;;
            *) mv "$entry" "$work/" ;;
        esac
    done
}

cd "$path" 2>/dev/null || exit $NO_FILES
[ -n "$(find -L . -type f -print -quit)" ] || exit $NO_FILES
# A link to a directory may lead to a volume, which a copy would hide.
if [ "$(pwd -P)" != "$path" ]; then
    echo "$path passes through a link. Set quorate.assets to $(pwd -P)" >&2
    exit 1
fi
link=$(find . -type l -exec test -d {} ';' -print -quit)
if [ -n "$link" ]; then
    echo "$path/${link#./} is a link to a directory. Set quorate.assets to a directory without such links" >&2
    exit 1
fi
own=$(find -L . -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum | cut -c 1-32)

mkdir -p "$root/sets" "$root/views/$view" "$root/work"
cd "$root"
work=$(mktemp -d work/XXXXXX)
if [ ! -d "sets/$own" ]; then
    cp -RLp "$path/." "$work/set"
    chmod -R a+rX "$work/set"  # The next release may run as another user.
    mv -T "$work/set" "sets/$own"
fi

# A predecessor with the same files hands on the earlier ones that it has.
earlier=
serving=$own
for predecessor in $predecessors; do
    set -- $(sets_of "$predecessor")
    serving="$serving ${1:-}"
    if [ "${1:-}" = "$own" ]; then earlier="$earlier $*"; else earlier="$earlier ${1:-}"; fi
done
printf '%s\n' "$own" $earlier | awk '!seen[$0]++' >"$work/record"
mv "$work/record" "views/$view/sets"

all_sets=$(ls sets)
# Until the update has ended, any task may get a request for the files of any other.
for each in $view $predecessors; do
    [ ! -f "views/$each/sets" ] || fill "$each" $(printf '%s\n' $(sets_of "$each") $serving | awk '!seen[$0]++')
done

prune views "$view" $predecessors $kept
prune sets $(cat views/*/sets views/*/linked)
rm -rf work || true
