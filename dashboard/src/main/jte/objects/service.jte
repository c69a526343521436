@import io.spillway.dashboard.objects.BucketSettingsPages.Setting
@param String label
@param Setting setting
@param String summary
<div><dt>${label}</dt><dd>@if(!setting.problem().isEmpty())${setting.problem()}@elseif(summary.isEmpty())Off@else<details><summary>${summary}</summary><pre tabindex="0">${setting.document()}</pre></details>@endif</dd></div>
