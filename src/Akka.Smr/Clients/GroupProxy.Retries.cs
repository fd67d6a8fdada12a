namespace Akka.Smr.Clients;

/// <content>
/// Retries requests on another replica when their target does not respond. Sessions prevent duplicate execution of commands.
/// </content>
internal sealed partial class GroupProxy
{
    private void GiveUpSilent(RequestQueue lane, TimeSpan now)
    {
        for (var i = lane.Flights.Count - 1; i >= 0; i--)
        {
            var flight = lane.Flights[i];
            if (flight.GiveUpAt > now)
                continue;
            lane.Silent();
            ShunIfLocalQuery(flight, now + (2 * _settings.RetryInterval));
            _routing.Finder.Silent(flight.Target);
            SendAgain(flight);
        }
    }

    /// <summary>
    /// Handles the loss of the connection to a node. If it was the leader, it has most likely died, so requests in flight to it are retried
    /// elsewhere without waiting for their timeout. If it is still alive, sessions prevent duplicate execution.
    /// </summary>
    private void ConnectionLost(string node)
    {
        if (node == _routing.LocalAddress)
            return;
        _routing.OnConnectionLost(node, Now);
        foreach (var lane in _lanes)
            SendAgain(lane, flight => flight.Target == node);
        if (node != _routing.Finder.Target)
            return;
        _routing.Finder.Silent(node);
        foreach (var lane in _lanes)
            lane.Resume();
    }

    private void SendAgain(RequestQueue lane, Predicate<InflightBatch> which)
    {
        for (var i = lane.Flights.Count - 1; i >= 0; i--)
        {
            if (which(lane.Flights[i]))
                SendAgain(lane.Flights[i]);
        }
    }

    private void SendAgain(InflightBatch flight)
    {
        InflightTable.GiveUp(flight);
        foreach (var transmission in flight.Transmissions)
        {
            var request = transmission.Request;
            if (!request.IsAnswered && !request.IsQueued && !request.IsInFlight)
                LaneOf(request).Enqueue(request);
        }
    }
}
