using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Storage.Slots;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Runs one check of the slots' claims beside each round of reads. It holds the core's confirmations until that check shows this node's
/// claim, and the members' responses as <see cref="DelegatedCheck"/> requires. Both are bounded by the time for which a holder runs without
/// a check, <see cref="SlotExpiry.SuspendAfter"/>.
/// </summary>
/// <param name="incarnation">The incarnation.</param>
/// <param name="slot">Its slot.</param>
internal sealed class ReadChecks(IReplicaIncarnation incarnation, ISlotAccess slot)
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<(Envelope Response, IActorRef Sender)> _responses = [];
    private readonly PriorityQueue<Action, long> _confirmations = new();
    private DelegatedCheck _delegated;
    private RoundId _lastRequest;

    // The highest number of a read that the core has got, of one whose check is requested, and of one whose check has passed.
    private long _lastRead;
    private long _lastCovered;
    private long _lastChecked;

    /// <summary>True while the core refuses a follower's reads only because the claims have changed. They are to be repeated.</summary>
    public bool IsVoidingReads { get; private set; }

    /// <summary>Records that the core is about to get the reads up to this number.</summary>
    public void OnReadsRequested(long last) => _lastRead = Math.Max(_lastRead, last);

    /// <summary>Calls back once a check has passed that began after this read was requested.</summary>
    public void AfterCheckOf(long read, Action confirm)
    {
        if (read <= _lastChecked)
        {
            confirm();
            return;
        }

        // A sole voter and a leader with a lease send no request.
        _confirmations.Enqueue(confirm, read);
        if (read > _lastCovered)
            RequestCheck();
    }

    /// <summary>Begins the check of a new request, and returns the message to send.</summary>
    public Envelope OnSending(Envelope envelope)
    {
        var number = envelope.Body switch
        {
            Heartbeat { MayWait: false } heartbeat => heartbeat.Round,
            ReadIndexRequest read => read.Context,
            _ => 0,
        };
        if (number == 0)
            return envelope;
        var request = new RoundId(envelope.Term.Value, number);
        if (request.IsAfter(_lastRequest))
        {
            _lastRequest = request;
            _delegated = _delegated.OnRequested(request, slot.Claims);
            RequestCheck();
        }

        return envelope with { NamedClaims = _delegated.NamedBy(request) };
    }

    /// <summary>Passes a message on to the core, unless the replica gets it again after the check, or it is void.</summary>
    public void Receive(Envelope envelope, Action<Envelope> handle)
    {
        var number = envelope.Body switch
        {
            HeartbeatResponse response => response.Round,
            ReadIndexResponse { Confirmed: true } read => read.Context,
            _ => 0,
        };
        switch (number == 0 ? ResponseVerdict.Count : _delegated.Judge(new RoundId(envelope.Term.Value, number)))
        {
            case ResponseVerdict.Count:
                handle(envelope);
                break;
            case ResponseVerdict.Hold:
                _responses.Add((envelope, _host.Sender));
                break;

            // A leader's reads are confirmed by its next round. A follower's would wait for their timeout.
            case ResponseVerdict.Void when envelope.Body is ReadIndexResponse outdated:
                IsVoidingReads = true;
                handle(envelope with { Body = outdated with { Confirmed = false } });
                IsVoidingReads = false;
                break;
            default:
                break;
        }
    }

    private void RequestCheck()
    {
        var (request, read) = (_lastRequest, _lastRead);
        _lastCovered = read;
        slot.Fence.Tell(new AfterCheck(_host.Me, new ReplicaTimer(incarnation, () => OnChecked(request, read)), _host.Me), _host.Me);
    }

    private void OnChecked(RoundId lastRequest, long lastRead)
    {
        _delegated = _delegated.OnChecked(lastRequest, slot.Claims);
        _lastChecked = lastRead;
        foreach (var (response, sender) in _responses)
            _host.Me.Tell(response, sender);
        _responses.Clear();
        while (!incarnation.HasEnded && _confirmations.TryPeek(out _, out var read) && read <= _lastChecked)
            _confirmations.Dequeue()();
    }
}
