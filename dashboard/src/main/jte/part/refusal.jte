@import io.spillway.dashboard.Remedies
@param String message
<p class="alarm" role="alert"><strong>Not done.</strong> <span data-reason>${Remedies.forPage(message)}</span></p>
