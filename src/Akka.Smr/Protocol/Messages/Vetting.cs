using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// A leader asks a member whether it could run commands such as this one, before the first of them is let into the log. The member reads
/// it and looks for its handler, and runs nothing.
/// </summary>
/// <param name="Group">Whose members both are.</param>
/// <param name="Number">The leader's own number for the question; the answer carries it.</param>
/// <param name="Command">An encoded <see cref="Serialization.UserPayload"/>.</param>
internal sealed record CheckCommandSupport(GroupId Group, long Number, ReadOnlyMemory<byte> Command) : ISmrMessage;

/// <summary>The answer to a <see cref="CheckCommandSupport"/>.</summary>
/// <param name="Group">Whose members both are.</param>
/// <param name="From">Who answers.</param>
/// <param name="Number">Echoed.</param>
/// <param name="Objection">Why it could not, in a sentence; empty if it could.</param>
internal sealed record CommandSupportResponse(GroupId Group, Identity From, long Number, string Objection) : ISmrMessage;

/// <summary>A leader asks a member which version of the state machine it can run.</summary>
/// <param name="Group">Whose members both are.</param>
internal sealed record GetSupportedVersion(GroupId Group) : ISmrMessage;

/// <summary>The answer to a <see cref="GetSupportedVersion"/>.</summary>
/// <param name="Group">Whose members both are.</param>
/// <param name="From">Who answers.</param>
/// <param name="Newest">The newest version that it can run, and is allowed to.</param>
internal sealed record VersionKnown(GroupId Group, Identity From, int Newest) : ISmrMessage;
