using Akka.Event;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Requests;

/// <summary>Answers the leader's question whether this replica can run a command.</summary>
internal sealed class CommandSupportResponder(IReplicaIncarnation incarnation, VersionNegotiator versions)
{
    private readonly ReplicaContext _host = incarnation.Host;

    /// <summary>The reader of the state machine's active version; null until it has started.</summary>
    public CommandReader? Reader { get; set; }

    /// <summary>
    /// Returns the reason why this replica cannot run a command, or null if it can. Nothing is committed yet, so a missing assembly is no
    /// reason to stop. It throws only on resource exhaustion.
    /// </summary>
    public static string? ObjectionTo(
        ReadOnlyMemory<byte> payload, CommandReader reader, bool isFromClient, out object command, out bool isTypeForbidden)
    {
        isTypeForbidden = false;
        payload = KeyedPayload.CommandOf(payload);
        try
        {
            var handler = isFromClient
                ? reader.ReadFromClient(payload, isQuery: false, out command, out var invalid, out isTypeForbidden)
                : reader.Read(payload, isQuery: false, out command, out invalid);
            return handler is null ? invalid : null;
        }
        catch (Exception thrown) when (!NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            command = string.Empty;
            return $"{thrown.GetType().Name}: {thrown.Message}";
        }
    }

    public void OnRequest(CheckCommandSupport request)
    {
        if (request.Group != incarnation.Core.Group)
        {
            _host.Metrics.Drop("foreign-group");
            return;
        }

        try
        {
            // A leader of release 1.2.0 would take the answer of a starting member for a confirmation.
            if (AnswerTo(request) is var answer && (request.Version > 0 || !answer.IsStarting))
                _host.Sender.Tell(answer, _host.Me);
        }
        catch (Exception thrown) when (NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            _host.Log.Warning("Group {0}: there was not enough memory to check a command: {1}", _host.Settings.Name, thrown.Message);
        }
    }

    private CommandSupportResponse AnswerTo(CheckCommandSupport request)
    {
        var answer = new CommandSupportResponse(request.Group, incarnation.Self, request.Number, "");
        if (Reader is not { } reader)
            return answer with { IsStarting = true };
        if (ObjectionTo(request.Command, reader, isFromClient: false, out var command, out _) is not { } objection)
            return answer with { Missing = reader.Kept.MissingOf(request.Kept, command.GetType()) };
        var isBehind = versions.ActiveVersion < request.Version && request.Version <= versions.Newest;
        return isBehind ? answer with { IsStarting = true } : answer with { Objection = objection };
    }
}
