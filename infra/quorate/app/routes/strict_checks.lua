-- Take impaired tasks out of use, while others can do their work. _strict_checks.py appends the calls.
--
-- HAProxy probes for lost packets, in the backends of strict_checks.cfg.j2. This script reads their results, and
-- watches whether each task answers its visitors. Any HTTP check may render a page, so only a silent task gets one.
-- A request runs only `use_avoided`, and only if it has no server.
-- Times are in seconds.

local POLL = 0.25
local GAPS = 3 -- A task is lossy after this many gaps in its replies,
local GAP_WINDOW = 30 -- within this time,
local RECOVERY = 60 -- until it has had no gap for this long.
local MEMORY = 30 -- At heavy loss, tasks leave DNS and return. Their gaps are remembered for this long.
local UNREACHABLE = 3 -- The ordinary checks deal with a task whose kernel has not replied for this long.
local QUIET = 3 -- A task that has left a visitor waiting, and answered nothing for this long, gets a check.
local SLOW = 4 -- After this much silence, it takes over no frozen task's visitors,
local SLOW_WINDOW = 12 -- for this long.
local FROZEN = 7 -- After this much silence, it is frozen.
local BACKOFF = 20 -- The pause after a check is this many times the check's duration,
local LONGEST_PAUSE = 300 -- but at most this long,
local OVERDUE = 30 -- and it ends after this much silence.
local CHECK_TIMEOUT = 300 -- A task still renders an abandoned check, so the next one would only queue behind it.
local REPORT = 5 -- `quorate status` reads the end of the log, so a report is repeated after this long,
local REPORT_REQUESTS = 200 -- or after this many requests.

local function clock()
    local time = core.now()
    return time.sec + time.usec / 1e6
end

local function servers_of(backends)
    local servers = {}
    for _, backend in ipairs(backends) do
        for _, server in pairs(core.backends[backend].servers) do
            table.insert(servers, server)
        end
    end
    return servers
end

-- Return the servers that stand for a task at present. Each backend assigns addresses to its own servers.
local function resolved(servers)
    local entries = {}
    for _, server in ipairs(servers) do
        local address = server:get_addr():match("^[%d.]+")
        local stats = address and server:get_stats()
        if stats and stats.status ~= "MAINT (resolution)" then
            table.insert(entries, {address = address, server = server, stats = stats})
        end
    end
    return entries
end

local function count(tasks, condition)
    local total = 0
    for _, task in pairs(tasks) do
        if condition(task) then total = total + 1 end
    end
    return total
end

local function new_task(now)
    return {gaps = {}, waiting = 0, lossy_until = 0, slow_until = 0, paused_until = 0, replied = now, listed = now}
end

-- Update `known`, and return its tasks that are in DNS, by address.
-- A gap ends with a reply, so a cut is one gap and a dead node has none.
local function observe_packets(known, checks, now)
    local tasks = {}
    for _, check in ipairs(resolved(checks)) do
        local task = known[check.address] or new_task(now)
        -- After an absence, the address may belong to another task.
        if now - task.listed > 1 then task.silent_since, task.check = nil, nil end
        local is_lost = (check.stats.check_status or ""):find("L4TOUT")
        if task.was_lost and not is_lost then
            table.insert(task.gaps, 1, now)
            task.gaps[GAPS + 1] = nil
            if task.is_lossy or (task.gaps[GAPS] and now - task.gaps[GAPS] < GAP_WINDOW) then
                task.lossy_until = now + RECOVERY
            end
        end
        if not is_lost then task.replied = now end
        task.was_lost = is_lost
        -- finish_requests.sh opens the port, because this node's DNS can miss that a task is stopping.
        task.is_stopping = (check.stats.check_status or ""):find("L4OK")
        task.is_reachable = now - task.replied < UNREACHABLE
        task.listed = now
        tasks[check.address] = task
        known[check.address] = task
    end
    for address, task in pairs(known) do
        task.is_lossy = now < task.lossy_until
        if now - task.listed > MEMORY then known[address] = nil end
    end
    return tasks
end

-- Note since when each task has left a visitor waiting, and answered no other. An open stream has had its response.
local function observe_responses(tasks, entries, now)
    local totals = {}
    for _, entry in ipairs(entries) do
        local total = totals[entry.address] or {requests = 0, responses = 0, open = 0}
        total.open = total.open + entry.stats.scur
        total.requests = total.requests + entry.stats.stot
        for class = 1, 5 do
            total.responses = total.responses + entry.stats["hrsp_" .. class .. "xx"]
        end
        total.is_failing = total.is_failing or entry.stats.status ~= "UP"
        totals[entry.address] = total
    end
    for address, task in pairs(tasks) do
        local total, previous = totals[address], task.total
        if total and previous then
            local requests, responses = total.requests - previous.requests, total.responses - previous.responses
            task.waiting = math.max(task.waiting + requests - responses, 0)
            if responses ~= 0 then
                -- Forget the visitors who have left.
                task.waiting, task.silent_since = math.min(task.waiting, total.open), nil
            end
            if task.waiting > 0 and (requests ~= 0 or responses ~= 0) then
                task.silent_since = task.silent_since or now
            end
        end
        task.total = total
    end
end

-- Send the HTTP check in the background. Any response counts, and so does a closed connection.
local function start_check(address, http, now)
    local check = {started = now}
    core.register_task(function()
        local socket = core.tcp()
        socket:settimeout(CHECK_TIMEOUT)
        if socket:connect(address, http.port) and socket:send(http.request) then
            repeat
                local line = socket:receive("*l")
            until not line or line == ""
        end
        check.duration = clock() - check.started
        socket:close()
    end)
    return check
end

-- Let a silent task show that it works. Its visitor may be waiting for a long poll, or for one slow page.
local function check_if_silent(task, address, http, now)
    local duration = task.check and task.check.duration
    if duration then
        task.check = nil
        task.paused_until = now + math.min(BACKOFF * duration, LONGEST_PAUSE)
        -- The task works, so the visitors who still wait say nothing about a later freeze.
        if duration < CHECK_TIMEOUT - 1 then task.waiting, task.silent_since = 0, nil end
    end
    local silence = now - (task.silent_since or now)
    if not task.check and silence > (now < task.paused_until and OVERDUE or QUIET) then
        task.check = start_check(address, http, now)
    end
    if silence > SLOW then task.slow_until = now + SLOW_WINDOW end
    task.is_frozen = silence > FROZEN
    -- A move ends the visitors' sessions, so wait until no single request can explain the silence.
    local has_missed_check = task.check and now - task.check.started > FROZEN - QUIET
    task.keeps_sticky_visitors = not (has_missed_check and silence > http.timeout)
end

local function observe_silence(tasks, http, now)
    local has_several = count(tasks, function() return true end) > 1
    for address, task in pairs(tasks) do
        -- The visitors of a service's only task have nowhere else to go.
        if not (has_several and task.is_reachable) then task.silent_since = nil end
        check_if_silent(task, address, http, now)
    end
end

local function is_healthy(task)
    return task.total and not (task.total.is_failing or task.is_lossy or task.is_frozen or task.is_stopping)
end

-- Return the reason for avoiding each address. Loss never takes more than half of the working tasks.
local function choose_avoided(tasks, now)
    local healthy = count(tasks, is_healthy)
    local prompt = count(tasks, function(task) return is_healthy(task) and now > task.slow_until end)
    local lossy = count(tasks, function(task) return task.is_lossy end)
    local reasons = {}
    for address, task in pairs(tasks) do
        if task.is_stopping and healthy > 0 then
            reasons[address] = "stopping"
        elseif task.is_lossy and lossy <= healthy then
            reasons[address] = "packet-loss"
        elseif task.is_frozen and prompt > 0 then
            reasons[address] = "no-response"
        end
    end
    return reasons
end

local function report(service, reasons, last, now)
    local lines = {}
    for address, reason in pairs(reasons) do
        if reason ~= "stopping" then
            table.insert(lines, string.format("quorate-avoided %s %s %s\n", service, address, reason))
        end
    end
    if #lines == 0 then return nil end
    table.sort(lines)
    local text, requests = table.concat(lines), core.get_info().CumReq
    if last and last.text == text and now - last.time < REPORT and requests - last.requests < REPORT_REQUESTS then
        return last
    end
    io.stdout:write(text)
    io.stdout:flush()
    return {text = text, time = now, requests = requests}
end

-- Withhold exactly the avoided addresses. A drained server gets only its sticky visitors.
-- Release first, so that a backend is never empty.
local function withhold(withheld, entries, reasons, tasks)
    local wanted = {}
    for _, entry in ipairs(entries) do
        local reason = reasons[entry.address]
        local is_drained = reason == "no-response" and tasks[entry.address].keeps_sticky_visitors
        wanted[entry.server] = reason and (is_drained and "drain" or "maint")
    end
    for server in pairs(withheld) do
        if not wanted[server] then
            withheld[server] = nil
            server:set_ready()
        end
    end
    for server, state in pairs(wanted) do
        if withheld[server] ~= state then
            if state == "drain" then server:set_drain() else server:set_maint() end
            withheld[server] = state
        end
    end
end

local withheld_by_backend = {}

-- The last server in use can leave DNS between two polls.
core.register_action("use_avoided", {"tcp-req"}, function(txn)
    withhold(withheld_by_backend[txn.f:be_name()] or {}, {}, {}, {})
end)

-- `decide` returns the resolved servers of `backends`, and the reasons for avoiding some of their addresses.
local function watch(service, backends, decide)
    core.register_task(function()
        local packet_checks, servers = servers_of({service .. ":closed-port"}), servers_of(backends)
        local known, withheld, last_report = {}, {}, nil
        for _, backend in ipairs(backends) do withheld_by_backend[backend] = withheld end
        while true do
            local now = clock()
            local tasks = observe_packets(known, packet_checks, now)
            local entries, reasons = decide(tasks, servers, now, known)
            withhold(withheld, entries, reasons, tasks)
            last_report = report(service, reasons, last_report, now)
            core.msleep(math.floor(POLL * 1000))
        end
    end)
end

-- `http` has the check's port and request, and the longest timeout of the service's routes. The proxy has none.
local function avoid_impaired_tasks(service, backends, http)
    watch(service, backends, function(tasks, servers, now)
        local entries = resolved(servers)
        observe_responses(tasks, entries, now)
        if http then observe_silence(tasks, http, now) end
        return entries, choose_avoided(tasks, now)
    end)
end

-- The health service fails without its node's proxy, which is also one of `tasks`.
local function fail_if_node_is_lossy(service, backends)
    local is_failing = false
    watch(service, backends, function(tasks, servers, _, known)
        -- An absent peer may have returned at another address, so it can prolong a failure but not start one.
        local lossy = count(is_failing and known or tasks, function(task) return task.is_lossy end)
        local clean = count(tasks, function(task) return task.is_reachable and not task.is_lossy end)
        local entries, reasons = resolved(servers), {}
        is_failing = lossy > clean
        if is_failing then
            for _, entry in ipairs(entries) do reasons[entry.address] = "packet-loss" end
        end
        return entries, reasons
    end)
end

