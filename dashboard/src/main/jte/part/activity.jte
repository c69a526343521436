@import java.util.List
@import io.spillway.admin.ActivityAnswer
@import io.spillway.dashboard.Words
@param List<ActivityAnswer> transfers
@if(!transfers.isEmpty())
<section id="activity">
<h2>Transfers</h2>
<table data-plain>
<thead><tr><th scope="col">Transfer</th><th scope="col">Moved</th><th scope="col">Rate</th><th scope="col">Time</th></tr></thead>
<tbody>
@for(var one : transfers)
<tr><td class="key">${Words.capitalize(one.title())}<br><small>@if(one.running())running@elseif(one.waiting())waiting@else last active @template.part.time(at = one.updated())@endif</small></td>
<td>${Words.size(one.bytes())}@if(one.bytesLeft() != null) of ${Words.size(one.bytes() + one.bytesLeft())}<br><progress value="${one.bytes()}" max="${Math.max(1, one.bytes() + one.bytesLeft())}" aria-label="${one.title()}"></progress>@elseif(one.objects() > 0)<br><small>${Words.count(one.objects(), "object")}</small>@endif</td>
@if(one.waiting())
<td colspan="2">Not moving. Check alarms, pauses, windows and budgets.</td>
@else
<td>${Words.size(one.bytesPerSecond())}/s@if(one.limitedBy() != null)<br><small>limited by ${ActivityAnswer.limit(one.limitedBy())}</small>@endif</td>
<td>@if(one.secondsLeft() != null)${ActivityAnswer.time(one.secondsLeft())} left@else${ActivityAnswer.time(Math.max(1, Math.round(one.seconds())))}${one.running() ? " so far" : ""}@endif</td>
@endif
</tr>
@endfor
</tbody>
</table>
</section>
@endif
