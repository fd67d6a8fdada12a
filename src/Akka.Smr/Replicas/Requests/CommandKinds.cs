using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Requests;

/// <summary>Chooses the kind and the payload of a command's entry.</summary>
internal static class CommandKinds
{
    /// <summary>Returns a request's payload with its stamp, if it has one.</summary>
    public static ReadOnlyMemory<byte> WithStamp(in Request request) =>
        !request.Order.IsNone && request.Kind == EntryKind.SessionCommand && SessionCommand.TryDecode(request.Payload, out var command)
            ? (command with { Order = request.Order }).Encode()
            : request.Payload;

    public static bool IsCommand(EntryKind kind) =>
        kind == EntryKind.Command || kind == EntryKind.SessionCommand || kind == EntryKind.EffectAnswer;

    public static ReadOnlyMemory<byte>? BodyOf(in Proposal proposal) =>
        proposal.Kind == EntryKind.Command ? proposal.Payload
        : proposal.Kind == EntryKind.EffectAnswer ? EffectResult.TryDecode(proposal.Payload, out var answer) ? answer.Command : null
        : SessionCommand.TryDecode(proposal.Payload, out var command) ? command.Body
        : null;

    public static EntryKind Vetted(EntryKind kind) =>
        kind == EntryKind.Command ? EntryKind.VettedCommand : kind == EntryKind.SessionCommand ? EntryKind.VettedSessionCommand : kind;

    /// <summary>Returns the strict variant that records whether this leader's settings tolerate a loss in the command's outputs.</summary>
    public static EntryKind StrictOf(EntryKind kind, IReplicaIncarnation leader) =>
        leader.Host.Settings.LossyState == LossyStateHandling.Warn ? kind.Tolerant : kind.Strict;
}
