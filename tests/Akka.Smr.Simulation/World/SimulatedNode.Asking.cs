using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Simulation.Clients;

namespace Akka.Smr.Simulation.World;

/// <summary>Handles requests to the node and sends the responses.</summary>
internal sealed partial class SimulatedNode
{
    /// <summary>Handles a client request.</summary>
    private void OnRequest(Attempt attempt)
    {
        var request = attempt.Request;
        var waiter = _group.NextWaiter();
        _requests.Add(waiter, attempt);
        Waiters.Register(waiter);
        if (request.IsRead)
        {
            if (Role == RoleKind.Leader && _group.Monitor.IsDeposed(this))
                _group.Coverage.Count(CoveragePoint.ReadFromDeposedLeader);
            Step(Input.ReadRequested(new[] { waiter }, request.Mode == RequestMode.LeaseRead ? ReadMode.Lease : ReadMode.ReadIndex));
            return;
        }

        _one[0] = new Proposal(waiter, request.EntryKind, attempt.Payload);
        Step(Input.Proposed(_one));
        if (_group.Parameters.Announces && Role == RoleKind.Leader && _replica is { Configuration: { } configuration })
            Step(Input.AnnouncementWanted(configuration.Members[_random.Below(configuration.Members.Length)].Identity));
    }

    /// <summary>Requests a membership change.</summary>
    public void RequestChange(MembershipIntent intent)
    {
        var waiter = _group.NextWaiter();
        Waiters.Register(waiter);
        Step(Input.ChangeRequested(waiter, intent, force: true));
    }

    /// <summary>Requests a leadership transfer.</summary>
    public void RequestTransfer(MemberId to)
    {
        var waiter = _group.NextWaiter();
        Waiters.Register(waiter);
        Step(Input.TransferRequested(waiter, to));
    }

    /// <summary>Proposes a command without a session, to test whether it is committed.</summary>
    public void ProposeProbe(ReadOnlyMemory<byte> payload)
    {
        var waiter = _group.NextWaiter();
        Waiters.Register(waiter);
        _one[0] = new Proposal(waiter, EntryKind.Command, payload);
        Step(Input.Proposed(_one));
    }

    private void Reply(long waiter, AnswerKind kind, ulong value, Identity leader)
    {
        if (!_requests.Remove(waiter, out var asked))
            return;
        var answer = new Answer(asked.Request, asked.Number, kind, value, leader == Identity.None ? -1 : (int)leader.Member.Value - 1);
        _group.Deliver(answer, _random);
    }
}
