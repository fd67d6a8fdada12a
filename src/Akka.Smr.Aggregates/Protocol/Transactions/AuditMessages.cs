using Akka.Smr.Aggregates.Model;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>Asks a node to compare a region with the other regions that it has started. The reply is an <see cref="AuditReply"/>.</summary>
/// <param name="Number">Identifies the request.</param>
/// <param name="Region">The region.</param>
internal sealed record AuditRequest(long Number, string Region) : IRegionMessage
{
    /// <summary>The shards of the region that have no survivor in a running recovery. They are not read.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<int> LostShards { get; init; } = [];
}

/// <summary>The reply to an <see cref="AuditRequest"/>.</summary>
internal sealed record AuditReply(long Number, AuditFindings Findings) : IRegionMessage;

/// <summary>The result of comparing a region with others.</summary>
/// <param name="Losses">The shards that lack a part of a transaction.</param>
/// <param name="Obstacle">The reason why the comparison is incomplete; null if it is complete.</param>
internal sealed record AuditFindings(IReadOnlyList<TransactionLoss> Losses, string? Obstacle)
{
    /// <summary>The regions that have not answered, and with which the region is not known to share a transaction.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<string> Unread { get; init; } = [];

    /// <summary>The regions that have answered.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<string> Compared { get; init; } = [];

    /// <summary>The lost parts of calls. They stop only a resume.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<LostCall> LostCalls { get; init; } = [];

    /// <summary>Describes the losses, or else the obstacle; null if there is neither.</summary>
    public string? Problem() => Losses.Count > 0 ? $"Some transactions are only partly applied: {string.Join("; ", Losses)}." : Obstacle;
}

/// <summary>An entry that a shard or an actor lacks, although a region has its own part of that call.</summary>
/// <param name="Position">The last such entry.</param>
/// <param name="Witness">The region.</param>
internal sealed record LostCall(GroupPosition Position, string Witness)
{
    public override string ToString() => $"{Position.Group} lacks its part of calls with the region \"{Witness}\"";
}

/// <summary>A shard that lacks a part of a transaction.</summary>
/// <param name="Region">The shard's region.</param>
/// <param name="Shard">The shard's number.</param>
/// <param name="Stamp">The greatest stamp that it lacks.</param>
/// <param name="Witness">The group of a shard that has another part of that transaction.</param>
internal sealed record TransactionLoss(string Region, int Shard, long Stamp, string Witness)
{
    public override string ToString() => $"{Region}.{Shard} lacks its part of transactions of {Witness}, up to {new DateTime(Stamp):u}";
}
