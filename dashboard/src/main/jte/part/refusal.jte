@import io.spillway.dashboard.Remedies
@param String message
<p class="alarm" role="alert"><strong>Not done.</strong> ${Remedies.forPage(message)}</p>
