using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Roles;

/// <summary>
/// A follower's reads, which its leader confirms (§6.4). One request is in flight at a time; reads that arrive in the meantime join the
/// next one. A context is never reused, not even by the next incarnation.
/// </summary>
internal sealed class ForwardedReads(RaftState state)
{
    private readonly List<ReadOnlyMemory<long>> _inFlight = [];
    private readonly List<ReadOnlyMemory<long>> _waiting = [];
    private bool _lease;
    private bool _waitingLease;
    private long _context;
    private TimeSpan _deadline = TimeSpan.MaxValue;
    private int _count;

    public TimeSpan Deadline => _deadline;

    public void Add(ReadOnlyMemory<long> waiters, ReadMode mode)
    {
        if (_count + waiters.Length > state.Options.MaxPendingReads)
        {
            state.Effects.Add(Effect.ReadFailed(waiters, RefusalReason.Overloaded, state.Leader));
            return;
        }

        // A batch may use the lease only if every read in it allows that.
        _waitingLease = mode == ReadMode.Lease && (_waiting.Count == 0 || _waitingLease);
        _waiting.Add(waiters);
        _count += waiters.Length;
        if (_inFlight.Count == 0)
            SendRequest();
    }

    public void OnResponse(ReadIndexResponse message)
    {
        if (_inFlight.Count == 0 || message.Incarnation != state.Incarnation || message.Context != _context)
            return;
        if (message.Confirmed)
            Finish(message.Index);
        else
            Fail(_inFlight, RefusalReason.NotLeader);
        SendRequest();
    }

    public void OnTimer()
    {
        if (_inFlight.Count == 0 || state.Now.Monotonic < _deadline)
            return;
        Fail(_inFlight, RefusalReason.TimedOut);
        SendRequest();
    }

    public void FailAll()
    {
        Fail(_inFlight, RefusalReason.NotLeader);
        Fail(_waiting, RefusalReason.NotLeader);
        _deadline = TimeSpan.MaxValue;
    }

    public ForwardedReads Clone(RaftState into)
    {
        var clone = new ForwardedReads(into)
        {
            _lease = _lease,
            _waitingLease = _waitingLease,
            _context = _context,
            _deadline = _deadline,
            _count = _count,
        };
        clone._inFlight.AddRange(_inFlight);
        clone._waiting.AddRange(_waiting);
        return clone;
    }

    public void Encode(IStateWriter writer)
    {
        Encode(_inFlight, writer);
        Encode(_waiting, writer);
        writer.Write(_inFlight.Count == 0 ? 0 : _context);
        writer.Write((_lease ? 1 : 0) + (_waiting.Count > 0 && _waitingLease ? 2 : 0));
        writer.Write(_deadline <= state.Now.Monotonic ? 1 : 0);
    }

    private static void Encode(List<ReadOnlyMemory<long>> reads, IStateWriter writer)
    {
        writer.Write(reads.Count);
        foreach (var waiters in reads)
        {
            foreach (var waiter in waiters.Span)
                writer.Write(waiter);
        }
    }

    private void SendRequest()
    {
        _deadline = TimeSpan.MaxValue;
        if (_waiting.Count == 0)
            return;

        _inFlight.AddRange(_waiting);
        _waiting.Clear();
        _lease = _waitingLease;
        _waitingLease = false;
        _context = ++state.ReadContexts;
        _deadline = state.Now.Monotonic + state.Options.ReadTimeout;
        state.Send(state.Leader, new ReadIndexRequest(state.Incarnation, _context, _lease));
    }

    private void Finish(LogIndex index)
    {
        foreach (var waiters in _inFlight)
        {
            _count -= waiters.Length;
            state.Effects.Add(Effect.ReadReady(waiters, index));
        }

        _inFlight.Clear();
    }

    private void Fail(List<ReadOnlyMemory<long>> reads, RefusalReason reason)
    {
        foreach (var waiters in reads)
        {
            _count -= waiters.Length;
            state.Effects.Add(Effect.ReadFailed(waiters, reason, Identity.None));
        }

        reads.Clear();
    }
}
