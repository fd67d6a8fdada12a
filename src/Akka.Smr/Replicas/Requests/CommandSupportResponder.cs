using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Requests;

/// <summary>Answers the leader's question whether this replica can run a command, and whether it would lead to decide it.</summary>
internal sealed class CommandSupportResponder(IReplicaIncarnation incarnation, VersionNegotiator versions, CodeComparison codes)
{
    private readonly ReplicaContext _host = incarnation.Host;

    // The last message that a leader could run, and that this replica cannot.
    private ReadOnlyMemory<byte> _objected;
    private TimeSpan _leavingUntil;

    /// <summary>Forgets the objections, because the state machine has another version.</summary>
    public void Reset()
    {
        _objected = default;
        codes.Sample = default;
    }

    /// <summary>Offers no takeover for a while, so that the next leader has time to remove this member.</summary>
    public void ExpectRemoval() => _leavingUntil = _host.Clock + _host.Settings.Raft.ElectionTimeoutMin;

    public void OnRequest(CheckCommandSupport request, CommandReader? reader)
    {
        if (request.Group != incarnation.Core.Group)
        {
            _host.Metrics.Drop("foreign-group");
            return;
        }

        try
        {
            // Also without a mark, so that no warning calls a value ignored whose command this member may never run.
            var marked = new MarkedRead(request.Mark);
            var answer = AnswerTo(request, reader, marked);
            var properties = Enumerable.Range(0, request.Mark.Count).Select(position => request.Mark[position]);
            var isRead = answer is { IsStarting: false, Objection: "" };
            answer = answer with { Properties = [.. properties.Select(id => (id, (isRead ? marked.LossOf(id) : null) ?? ""))] };
            _host.Sender.Tell(answer, _host.Me);
        }
        catch (Exception thrown) when (NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            _host.Log.Warning("Group {0}: there was not enough memory to check a command: {1}", _host.Settings.Name, thrown.Message);
        }
    }

    private CommandSupportResponse AnswerTo(CheckCommandSupport request, CommandReader? reader, MarkedRead marked)
    {
        using var rules = PayloadSession.Enter(RulesFor.ReadingMarked(marked));
        var answer = new CommandSupportResponse(request.Group, incarnation.Self, request.Number, "");
        var postponement = answer with { IsStarting = true, Offer = request.IsTakeover ? TakeoverOffer.Unknown : default };
        if (reader is null)
            return postponement;
        if (reader.ObjectionTo(request.Command, isFromClient: false, out var command, out _) is not { } objection)
        {
            return request.IsTakeover
                ? answer with { Offer = Offer(runsCommand: marked.Loss is null && reader.HandlesPartsOf(command)) }
                : answer with { Missing = reader.Kept.MissingOf(request.Kept, command.GetType()) };
        }

        if (versions.CanSwitchTo(request.Version))
            return postponement;
        _objected = request.Command;

        // Its leader may pass leadership to this replica now, which must then keep it from the other code too.
        if (request.Number == CodeComparison.Number)
            codes.Sample = request.Command;
        return answer with { Objection = objection };
    }

    private TakeoverOffer Offer(bool runsCommand)
    {
        if (!runsCommand)
            return TakeoverOffer.Declines;
        if (_host.IsLeaving || _host.Health.Following is { IsLeaving: true })
        {
            _host.Health.IsOverruled = true;
            return TakeoverOffer.IsLeaving;
        }

        // Without a message, the leader has the objection of an earlier incarnation, or none yet.
        if (_objected.IsEmpty || _host.Clock < _leavingUntil)
            return TakeoverOffer.Unknown;
        codes.Sample = _objected;
        return TakeoverOffer.Accepts;
    }
}
