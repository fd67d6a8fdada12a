namespace Akka.Smr.Clients;

/// <summary>All unanswered send attempts, by id.</summary>
internal sealed class InflightTable
{
    private readonly Dictionary<long, SendAttempt> _open = [];
    private long _lastId;

    /// <summary>The number of unanswered attempts.</summary>
    public int Count => _open.Count;

    /// <summary>Returns an unused attempt id.</summary>
    public long NextId() => ++_lastId;

    /// <summary>Records that the requests are sent as one batch.</summary>
    public InflightBatch Send(RequestQueue lane, string target, IReadOnlyList<PendingRequest> requests, TimeSpan giveUpAt)
    {
        var flight = new InflightBatch(lane, target) { GiveUpAt = giveUpAt, Open = requests.Count };
        foreach (var request in requests)
        {
            var transmission = new SendAttempt(NextId(), request, flight);
            _open.Add(transmission.Id, transmission);
            flight.Transmissions.Add(transmission);
            request.Transmissions.Add(transmission);
            request.WasSent = true;
        }

        lane.Flights.Add(flight);
        return flight;
    }

    /// <summary>Removes and returns the attempt that a reply belongs to. Returns null for a duplicate or late reply.</summary>
    public SendAttempt? Answered(long id)
    {
        if (!_open.Remove(id, out var transmission))
            return null;
        transmission.Request.Transmissions.Remove(transmission);
        Close(transmission.Flight);
        return transmission;
    }

    /// <summary>Removes all attempts of a request that has been completed.</summary>
    public void Forget(PendingRequest request)
    {
        foreach (var transmission in request.Transmissions)
        {
            _open.Remove(transmission.Id);
            Close(transmission.Flight);
        }

        request.Transmissions.Clear();
    }

    /// <summary>Abandons a batch that has timed out. The outcome of its requests stays in doubt.</summary>
    public static void GiveUp(InflightBatch flight)
    {
        flight.IsGivenUp = true;
        flight.Lane.Flights.Remove(flight);
    }

    private static void Close(InflightBatch flight)
    {
        if (--flight.Open == 0)
            flight.Lane.Flights.Remove(flight);
    }
}
