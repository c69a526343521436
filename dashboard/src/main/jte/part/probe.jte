@import io.spillway.admin.ProbeAnswer
@param ProbeAnswer probe
<div role="status">
<p><strong>${probe.usable() ? "It can be used." : "It cannot be used as it is."}</strong> The probe put, read, listed and deleted an object of its own.</p>
<table>
<thead><tr><th scope="col">Step</th><th scope="col">Result</th><th scope="col" class="n">ms</th></tr></thead>
<tbody>
@for(var step : probe.steps())
<tr><td>${step.step()}</td><td>${step.outcome()}@if(!step.shown().isEmpty()): ${step.shown()}@endif@if(step.remedy() != null && !step.remedy().isEmpty()). ${step.remedy()}@endif</td><td class="n">${step.milliseconds()}</td></tr>
@endfor
</tbody>
</table>
@if(!probe.findings().isEmpty())
<ul>
@for(var finding : probe.findings())
<li>@if(finding.severity().equals("DANGER"))<strong class="alarm">Danger.</strong> @endif${finding.what()}. ${finding.remedy()}</li>
@endfor
</ul>
@endif
@if(probe.left() != null)
<p>Probe objects may remain: ${probe.left()}</p>
@endif
</div>
