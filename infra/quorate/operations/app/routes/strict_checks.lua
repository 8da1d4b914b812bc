-- Take impaired tasks out of use, while others can do their work. _strict_checks.py appends the calls.
--
-- HAProxy runs the checks, in the backends of strict_checks.cfg.j2. This script reads their results, and puts
-- a task's servers into maintenance. A request runs only `use_avoided`, and only if it has no server.
-- Times are in seconds.

local POLL = 0.25
local GAPS = 3 -- A task is lossy after this many gaps in its replies,
local GAP_WINDOW = 30 -- within this time,
local RECOVERY = 60 -- until it has had no gap for this long.
local MEMORY = 30 -- At heavy loss, tasks leave DNS and return. Their gaps are remembered for this long.
local UNREACHABLE = 3 -- The ordinary checks deal with a task whose kernel has not replied for this long.
local FROZEN = 7 -- A task is frozen once it has answered neither a check nor a visitor for this long.
local SLOW = 3 -- A task whose check has waited for this long takes over no frozen task's visitors,
local SLOW_WINDOW = 12 -- for this long.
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
    return {gaps = {}, lossy_until = 0, slow_until = 0, replied = now, heard = now, checked = now, listed = now}
end

-- Update `known`, and return its tasks that are in DNS, by address.
-- A gap ends with a reply, so a cut is one gap and a dead node has none.
local function observe_packets(known, checks, now)
    local tasks = {}
    for _, check in ipairs(resolved(checks)) do
        local task = known[check.address] or new_task(now)
        -- The time of an absence is no silence.
        if now - task.listed > 1 then task.heard, task.checked = now, now end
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

-- Note which tasks owe a response to their check. HAProxy marks a running check with an asterisk.
local function observe_checks(tasks, checks)
    for _, task in pairs(tasks) do task.is_awaited = false end
    for _, check in ipairs(resolved(checks)) do
        local task, status = tasks[check.address], check.stats.check_status or ""
        if task and task.is_reachable and (status:find("^%*") or status:find("TOUT")) then
            task.is_awaited = true
        end
    end
end

-- A check can wait behind visitors, so a response to one of them also shows that a task works.
local function observe_responses(tasks, entries, now)
    local responses, is_failing = {}, {}
    for _, entry in ipairs(entries) do
        for class = 1, 5 do
            responses[entry.address] = (responses[entry.address] or 0) + entry.stats["hrsp_" .. class .. "xx"]
        end
        if entry.stats.status ~= "UP" then is_failing[entry.address] = true end
    end
    for address, task in pairs(tasks) do
        if not task.is_awaited or responses[address] ~= task.responses then task.heard = now end
        if not task.is_awaited then task.checked = now end
        -- Only the check counts here: if its page is slow on every task, its silence proves nothing.
        if now - task.checked > SLOW then task.slow_until = now + SLOW_WINDOW end
        task.responses = responses[address]
        task.is_frozen = now - task.heard > FROZEN
        local is_impaired = is_failing[address] or task.is_lossy or task.is_frozen
        task.is_healthy = task.responses and not (is_impaired or task.is_stopping)
    end
end

-- Return the reason for avoiding each address. Loss never takes more than half of the working tasks.
local function choose_avoided(tasks, now)
    local healthy = count(tasks, function(task) return task.is_healthy end)
    local prompt = count(tasks, function(task) return task.is_healthy and now > task.slow_until end)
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

-- Keep exactly the avoided addresses in maintenance. Release first, so that a backend is never empty.
local function withhold(withheld, entries, reasons)
    local wanted = {}
    for _, entry in ipairs(entries) do wanted[entry.server] = reasons[entry.address] end
    for server in pairs(withheld) do
        if not wanted[server] then
            withheld[server] = nil
            server:set_ready()
        end
    end
    for server in pairs(wanted) do
        if not withheld[server] then
            server:set_maint()
            withheld[server] = true
        end
    end
end

local withheld_by_backend = {}

-- The last server in use can leave DNS between two polls.
core.register_action("use_avoided", {"tcp-req"}, function(txn)
    withhold(withheld_by_backend[txn.f:be_name()] or {}, {}, {})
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
            withhold(withheld, entries, reasons)
            last_report = report(service, reasons, last_report, now)
            core.msleep(math.floor(POLL * 1000))
        end
    end)
end

local function avoid_impaired_tasks(service, backends)
    local request_checks
    watch(service, backends, function(tasks, servers, now)
        local backend = service .. ":request" -- The proxy has none.
        request_checks = request_checks or servers_of({core.backends[backend] and backend})
        observe_checks(tasks, request_checks)
        local doubtful = count(tasks, function(task) return task.is_awaited or task.is_lossy or task.is_stopping end)
        local entries = doubtful > 0 and resolved(servers) or {}
        observe_responses(tasks, entries, now)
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

