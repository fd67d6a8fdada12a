using Akka.Smr.Topics.Consumers;

namespace Akka.Smr.Topics;

/// <summary>A record that a member of a consumer group has received.</summary>
public sealed class CommittableRecord
{
    private readonly Assignment _assignment;

    internal CommittableRecord(ConsumedRecord record, Assignment assignment) => (Record, _assignment) = (record, assignment);

    /// <summary>The record.</summary>
    public ConsumedRecord Record { get; }

    /// <summary>
    /// Records that the group has processed this record and all earlier ones of its partition. Concurrent calls share one command. The call
    /// waits while the topics are unavailable.
    /// </summary>
    /// <returns>False if the member has given up or lost the partition. The record may then be delivered again.</returns>
    public Task<bool> Commit() => _assignment.Commit(Record.Partition, Record.Offset + 1);

    internal bool TryEmit() => _assignment.TryEmit(Record.Partition, Record.Offset + 1);
}
