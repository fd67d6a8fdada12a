using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>
/// Records that shards have answered, so that they are never bootstrapped again. Before the region has shards, it turns the records on
/// instead. The reply is false if the plan keeps no such records.
/// </summary>
internal sealed record RecordBootstraps(IReadOnlyList<int> Shards) : IRegionMessage;
