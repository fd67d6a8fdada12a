using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Requests;

/// <summary>The shortages for which a leader rejects new work. The group's own commands pass, so that it can recover.</summary>
internal sealed class CapacityRefusals(GroupSettings settings)
{
    /// <summary>The reason to reject the commands of clients to entities; see <see cref="FeedArchive.Backlog"/>.</summary>
    public string? ArchiveBacklog { get; set; }

    /// <summary>The reason to reject commands that may not use the disk's reserve.</summary>
    public string? FullDisk { get; set; }

    /// <summary>The reason to reject commands that would make the group retain more memory.</summary>
    public MemoryShortage? FullMemory { get; set; }

    /// <summary>Updates <see cref="FullDisk"/> before a batch of commands is admitted.</summary>
    public Action? RefreshDisk { get; set; }

    /// <summary>The reason for a shard to reject new aggregates and keys. Only its state machine knows which are new.</summary>
    public string? OfNewEntities =>
        FullMemory is { IsOfNewEntities: true } full
            ? $"The shard rejects new aggregates and idempotency keys, because memory is short. {full.Cause}"
            : null;

    /// <summary>The reason for a shard to reject the decisions that enlarge an aggregate.</summary>
    public string? OfGrowth => FullMemory is { IsOfState: true } full
        ? $"The shard rejects commands that enlarge a state or add timers or effects, because memory is short. {full.Cause}"
        : null;

    private (ReasonCode, string)? OfArchive => ArchiveBacklog is { } text ? (ReasonCode.ArchiveBacklog, text) : null;

    private (ReasonCode, string)? OfDisk => FullDisk is { } text ? (ReasonCode.FullDisk, text) : null;

    private (ReasonCode, string)? OfEvents => FullMemory is { IsOfEvents: true } full
        ? (ReasonCode.FullMemory, "The shard rejects commands, because memory is short and the list of its events grows with each. "
            + $"Set feed.max-age or feed.max-bytes for the region. {full.Cause}")
        : null;

    /// <summary>Returns the reason to reject a command, or null.</summary>
    public (ReasonCode Code, string Text)? For(in CommandCandidate candidate) =>
        ((ArchiveBacklog ?? FullDisk) is null && FullMemory is null) || candidate.Command is not { } command
            || candidate.Proposal.Kind == EntryKind.EffectAnswer ? null
        : command is ICommandEnvelope { Message: ISmrDeletion } ? OfArchive
        : command is ICommandEnvelope ? OfDisk ?? OfArchive ?? OfEvents
        : command is ISmrDeletion || MayUseReserve(command) ? null
        : OfDisk ?? (settings.IsShard ? OfEvents : OfMemory(candidate));

    private (ReasonCode, string)? OfMemory(in CommandCandidate candidate) => FullMemory switch
    {
        { IsOfState: true } full =>
            (ReasonCode.FullMemory, $"The group rejects commands, because memory is short. It accepts an ISmrDeletion. {full.Cause}"),
        { } full when full.AddingWork.Contains(candidate.Command!.GetType()) =>
            (ReasonCode.FullMemory, $"The group rejects commands that add timers or effects, because memory is short. {full.Cause}"),
        { IsOfKeys: true } full when KeyedPayload.HasKey(CommandKinds.BodyOf(candidate.Proposal)!.Value.Span) =>
            (ReasonCode.FullMemory, $"The group rejects new idempotency keys, because memory is short. {full.Cause}"),
        _ => null,
    };

    // A region's own commands move replicas away from the full disk. Those of this assembly trim events and renew a site's lease.
    private bool MayUseReserve(object command) => command is IReserveUser declared
        ? declared.MayUseReserve
        : settings.Region.Length > 0 || command.GetType().Assembly == typeof(FeedCommand).Assembly;
}
