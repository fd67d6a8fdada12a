using Akka.Event;
using Akka.Smr.Fidelity;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Requests;

/// <summary>Answers the leader's question whether this replica can run a command.</summary>
internal sealed class CommandSupportResponder(IReplicaIncarnation incarnation, VersionNegotiator versions)
{
    private readonly ReplicaContext _host = incarnation.Host;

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
        if (reader is null)
            return answer with { IsStarting = true };
        if (reader.ObjectionTo(request.Command, isFromClient: false, out var command, out _) is not { } objection)
            return answer with { Missing = reader.Kept.MissingOf(request.Kept, command.GetType()) };
        return versions.CanSwitchTo(request.Version) ? answer with { IsStarting = true } : answer with { Objection = objection };
    }
}
