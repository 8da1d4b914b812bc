/* A web server for linux/amd64 that responds with $GREETING and the file /etc/edition.
 *
 * Services name their image by digest, so a recording must include the image. Without libc, it has 1 KB.
 */
#include <netinet/in.h>
#include <sys/syscall.h>
#include <sys/wait.h>

static const char HEAD[] = "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n";

static long call(long number, long first, long second, long third)
{
    register long fourth __asm__("r10") = 0;
    __asm__ volatile("syscall"
                     : "+a"(number)
                     : "D"(first), "S"(second), "d"(third), "r"(fourth)
                     : "rcx", "r11", "memory");
    return number;
}

static void send_text(long client, const char *text)
{
    long length = 0;
    while (text[length])
        length++;
    call(SYS_write, client, (long)text, length);
}

static void respond(long client, const char *greeting)
{
    char buffer[4096];
    call(SYS_read, client, (long)buffer, sizeof buffer);
    send_text(client, HEAD);
    send_text(client, greeting);
    send_text(client, " ");
    long edition = call(SYS_open, (long)"/etc/edition", 0, 0);
    call(SYS_write, client, (long)buffer, call(SYS_read, edition, (long)buffer, sizeof buffer));
}

static const char *find_greeting(char **environment)
{
    static const char prefix[] = "GREETING=";
    for (; *environment; environment++) {
        int same = 0;
        while (prefix[same] && prefix[same] == (*environment)[same])
            same++;
        if (!prefix[same])
            return *environment + same;
    }
    return "";
}

/* The stack has the number of arguments, the arguments, a null pointer and the environment. */
void serve(long *stack)
{
    const char *greeting = find_greeting((char **)stack + stack[0] + 2);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = __builtin_bswap16(80)};
    long listener = call(SYS_socket, AF_INET, SOCK_STREAM, 0);
    call(SYS_bind, listener, (long)&address, sizeof address);
    call(SYS_listen, listener, 64, 0);
    for (;;) {
        long client = call(SYS_accept, listener, 0, 0);
        if (call(SYS_fork, 0, 0, 0) == 0) {
            respond(client, greeting);
            call(SYS_exit, 0, 0, 0);
        }
        call(SYS_close, client, 0, 0);
        while (call(SYS_wait4, -1, 0, WNOHANG) > 0)
            continue;
    }
}

__asm__(".globl _start; _start: mov %rsp, %rdi; call serve");
