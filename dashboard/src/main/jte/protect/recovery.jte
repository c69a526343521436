@import io.spillway.admin.RecoveryReportAnswer
@import io.spillway.dashboard.Visit
@param Visit visit
@param RecoveryReportAnswer report
@template.layout(visit = visit, title = "Recovery report", command = "spillway backup report --html report.html", content = @`
<p class="path"><a href="/protection">Protection</a> /</p>
<h1>Recovery report</h1>
<div class="deeds"><a class="button" href="/protection-report/report.html" download hx-boost="false">Download the report</a>@if(!report.targets().isEmpty()) <button data-dialog="test">Test now…</button>@endif</div>
@template.part.operatorDialog(visit = visit, id = "test", title = "Test the recovery", action = "/protection-report/tests", label = "Start the test", look = "main", content = @`
<p>The test downloads backups and objects from the target, within its budget. Its result appears on this page.</p>
<label class="full">Target <select name="target">@for(var target : report.targets())<option>${target.name()}</option>@endfor</select></label>
`)
@template.protect.recoveryTables(report = report)
`)
