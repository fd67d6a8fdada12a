using Akka.Smr.Raft;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Marks;

namespace Akka.Smr.Replicas.Requests;

/// <summary>A command that awaits admission.</summary>
/// <param name="Proposal">The proposal as it arrived.</param>
/// <param name="Command">The deserialized command; null if the proposal is not a command or cannot be read.</param>
/// <param name="Signature">The command's signature.</param>
/// <param name="Objection">The reason why this replica cannot run it.</param>
/// <param name="IsOutOfMemory">True if there was not enough memory to deserialize it.</param>
/// <param name="IsTypeForbidden">True if the objection is a type that the settings do not allow, so an upgrade does not help.</param>
internal readonly record struct CommandCandidate(
    Proposal Proposal,
    object? Command = null,
    CommandSignature? Signature = null,
    string? Objection = null,
    bool IsOutOfMemory = false,
    bool IsTypeForbidden = false)
{
    /// <summary>The properties that every replica needs to run the command; none if only the leader runs it.</summary>
    public RequestMark Mark { get; init; }

    /// <summary>Describes a property in the command's mark that this replica lacks; null if there is none.</summary>
    public string? Loss { get; init; }

    /// <summary>The signatures of the properties in its mark about which the members may have to be asked; null for none.</summary>
    public List<CommandSignature>? NewProperties { get; init; }

    /// <summary>True if the command needs <see cref="Feature.UnionCases"/>, and the group is below that level.</summary>
    public bool LacksUnionCases { get; init; }

    /// <summary>The feature that the command needs and that the group may lack; null if there is none.</summary>
    public Feature? RequiredFeature => LacksUnionCases ? Feature.UnionCases : (Command as IVersionedCommand)?.RequiredFeature;
}
