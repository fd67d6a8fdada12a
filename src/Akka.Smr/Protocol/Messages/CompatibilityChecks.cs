using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// Asks a member whether it supports commands like this one. The leader sends it before it appends the first such command. The member
/// deserializes the command and looks up its handler, but does not run it.
/// </summary>
/// <param name="Group">The group of sender and receiver.</param>
/// <param name="Number">The leader's correlation id, which the reply carries.</param>
/// <param name="Command">An encoded <see cref="Values.Payloads.UserPayload"/>.</param>
internal sealed record CheckCommandSupport(GroupId Group, long Number, ReadOnlyMemory<byte> Command) : ISmrMessage
{
    /// <summary>The members whose names both the command and the leader's state have. See <c>kept</c> in <c>smr.proto</c>.</summary>
    public IReadOnlyList<string> Kept { get; init; } = [];

    /// <summary>The active version of the leader's state machine.</summary>
    public int Version { get; init; }

    /// <summary>The filled properties of the command about which the leader asks too; the default for none.</summary>
    public Values.Marks.RequestMark Mark { get; init; }

    /// <summary>True if the leader asks for a <see cref="CommandSupportResponse.Offer"/>.</summary>
    public bool IsTakeover { get; init; }
}

/// <summary>The answer to a <see cref="CheckCommandSupport"/>.</summary>
/// <param name="Group">The group of sender and receiver.</param>
/// <param name="From">The replying member.</param>
/// <param name="Number">The correlation id of the request.</param>
/// <param name="Objection">The reason why the member does not support the command; empty if it does.</param>
internal sealed record CommandSupportResponse(GroupId Group, Identity From, long Number, string Objection) : ISmrMessage
{
    /// <summary>The names in <see cref="CheckCommandSupport.Kept"/> that the member has neither in the command nor in its state.</summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>True if the member cannot tell yet, because its state machine has not started or reached the leader's version.</summary>
    public bool IsStarting { get; init; }

    /// <summary>Each property of <see cref="CheckCommandSupport.Mark"/>, with the reason why the member would lose it or else "".</summary>
    public IReadOnlyList<(ulong Id, string Objection)> Properties { get; init; } = [];

    /// <summary>The answer to <see cref="CheckCommandSupport.IsTakeover"/>.</summary>
    public TakeoverOffer Offer { get; init; }
}

/// <summary>A leader asks a member which version of the state machine it can run.</summary>
/// <param name="Group">The group of sender and receiver.</param>
internal sealed record GetSupportedVersion(GroupId Group) : ISmrMessage;

/// <summary>The answer to a <see cref="GetSupportedVersion"/>.</summary>
/// <param name="Group">The group of sender and receiver.</param>
/// <param name="From">The replying member.</param>
/// <param name="Newest">The highest version that the member can run and that its settings allow.</param>
internal sealed record SupportedVersionResponse(GroupId Group, Identity From, int Newest) : ISmrMessage;
