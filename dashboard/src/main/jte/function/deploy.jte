@import io.spillway.admin.FunctionAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param FunctionAnswer function = null
!{var old = function == null ? null : function.version();}
@template.part.operatorDialog(visit = visit, id = "deploy", title = old == null ? "Deploy a function" : "Deploy a new version", action = "/functions", label = "Deploy", content = @`
<label class="full">Module <input type="file" accept=".wasm" required data-module></label>
<input type="hidden" name="parts">
@if(old == null)
<label>Name <input name="name" required autocomplete="off" placeholder="tagger"></label>
<label>Account <input name="account" autocomplete="off" placeholder="default"></label>
@else
@template.part.seen(version = Integer.toString(old.version()))
<input type="hidden" name="name" value="${function.name()}"><input type="hidden" name="account" value="${function.account()}"><input type="hidden" name="existing" value="yes">
@endif
<label class="full">Triggers, one per line <textarea name="on" rows="2" placeholder="created:photos/raw/">${old == null ? "" : String.join("\n", old.on())}</textarea><small>EVENT:BUCKET/PREFIX with created, removed, expired, tagged, tiered, recalled, get or put; or schedule:CRON</small></label>
<label>Filter <input name="filter" autocomplete="off" placeholder="all objects" value="${old == null ? "" : old.filter()}"></label>
<label>IAM role <input name="role" autocomplete="off" placeholder="only the triggers' buckets" value="${old == null ? "" : old.role()}"></label>
<label>Memory limit <input name="memory" autocomplete="off" placeholder="${old == null ? "64 MiB" : Words.size(old.memoryBytes())}"></label>
<label>Timeout <input name="timeout" autocomplete="off" placeholder="${old == null ? "10s" : old.timeoutMillis() + "ms"}"></label>
<label>Retries <input name="retries" type="number" min="0" max="10" placeholder="${old == null ? 3 : old.retries()}"></label>
<label>HTTP hosts, one per line <textarea name="hosts" rows="1">${old == null ? "" : String.join("\n", old.hosts())}</textarea></label>
<label class="full">Environment variables to set <textarea name="environment" rows="2" autocomplete="off" spellcheck="false" placeholder="KEY=VALUE"></textarea><small>Values are stored encrypted and not shown again. An empty value removes a variable.</small></label>
`)
