@import io.spillway.dashboard.Visit
@param Visit visit
@param String needs
@param String label
@param String look = ""
@if(visit.hasRole(needs))
<button class="${look}">${label}</button>
@else
<button class="${look}" disabled>${label}</button> <small>needs the role ${needs}</small>
@endif
