@import io.spillway.admin.ProbeAnswer
@import io.spillway.dashboard.Remedies
@param ProbeAnswer probe
<div role="status" data-probe="${probe.usable() ? "passed" : "failed"}">
<p class="notice ${probe.usable() ? "good" : "bad"}"><strong>${probe.usable() ? "The probe passed." : "The probe failed."}</strong> ${probe.usable() ? "The target is ready for use." : "Correct the problems below and probe again."}</p>
@if(probe.line() != null)<p><strong>The line:</strong> ${probe.line().toString()}.</p>@endif
<details open="${!probe.usable()}"><summary>${probe.steps().size()} steps</summary>
<table data-plain>
<thead><tr><th scope="col">Step</th><th scope="col">Result</th><th scope="col" class="n">ms</th></tr></thead>
<tbody>
@for(var step : probe.steps())
<tr><td>${step.step()}</td><td class="key"><span class="badge ${step.outcome().equals("done") ? "good" : step.outcome().equals("failed") ? "bad" : ""}">${step.outcome()}</span> ${step.shown()}@if(step.remedy() != null && !step.remedy().isEmpty()). ${Remedies.forPage(step.remedy())}@endif</td><td class="n">${step.milliseconds()}</td></tr>
@endfor
</tbody>
</table>
</details>
@if(!probe.findings().isEmpty())
<ul>
@for(var finding : probe.findings())
<li>@if(finding.severity().equals("DANGER"))<strong class="alarm">Danger.</strong> @endif${finding.what()}. ${Remedies.forPage(finding.remedy())}</li>
@endfor
</ul>
@endif
@if(probe.left() != null)
<p>Probe objects may remain: ${probe.left()}</p>
@endif
</div>
