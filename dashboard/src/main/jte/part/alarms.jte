@import io.spillway.admin.StatusAnswer
@import io.spillway.dashboard.Words
@import java.util.List
@param List<StatusAnswer.Warning> alarms
@if(!alarms.isEmpty())
<ul class="alarms">
  @for(var alarm : alarms)
    !{var tone = "critical".equals(alarm.severity()) ? "bad" : "warn";}
    <li class="${tone}"><span class="badge ${tone}">${Words.capitalize(alarm.severity())}</span> <strong>${Words.capitalize(alarm.effect())}.</strong><br>
      <a href="${alarm.link()}">${alarm.remedy()}</a>.<br>
      <small>Cause: ${Words.formatEmbeddedTimes(alarm.cause())}. Since @template.part.time(at = alarm.since())${alarm.times() > 1 ? " (" + Words.count(alarm.times()) + " times)" : ""}</small></li>
  @endfor
</ul>
@endif
