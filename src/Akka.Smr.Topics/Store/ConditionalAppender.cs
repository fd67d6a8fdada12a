using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Store.Groups;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store;

/// <summary>
/// Appends records together with the position of the input that they came from, if the stored position is unchanged since the sender
/// read it. A retry or a stale copy of the sender therefore appends nothing.
/// </summary>
internal sealed class ConditionalAppender(TopicTables tables, ApplyContext apply, BatchAppender appender, OffsetTable offsets)
{
    private const int PageOutputs = 128;

    public Ack AppendProcessed(AppendProcessed command)
    {
        var input = tables.FindPartition(command.Next.Topic, command.Next.Partition);
        if (OffsetTable.Check(command.Next, input) is not ErrorCode.None and var error)
            return new Ack { Error = error };
        if (input!.GapAround(command.CompactedTo) is not null
            || (command.SeenStable > 0 && input.LostFrom(input.Topic.Id, command.Next.Offset, command.SeenStable) is not null))
            return new Ack { Error = ErrorCode.RecordsLost };
        if (offsets.OffsetOf(command.Group, input) != command.Expected)
            return new Ack { Error = ErrorCode.PositionMoved };
        if (appender.AppendAll(command.Batches) is { } refusal)
            return refusal;
        offsets.Move(command.Group, input, command.Next);
        NoteOutputs(command.Next.Topic, command.Batches);
        return new Ack();
    }

    public OutputPage OutputsOf(ListOutputs query)
    {
        var keys = tables.Outputs.Range((query.Topic, query.After), PageOutputs).Select(static row => row.Key);
        return new OutputPage { Topics = { keys.TakeWhile(key => key.Input == query.Topic).Select(static key => key.Output) } };
    }

    public OffsetResult AppendEvents(AppendEvents command)
    {
        var (stored, change) = (StateOf(command.Source), command.Change);
        if (stored.TopicId != change.TopicId || stored.Revision != change.Revision)
            return new OffsetResult { Error = ErrorCode.PositionMoved };
        if (appender.AppendAll(command.Batches) is { } refusal)
            return new OffsetResult { Error = refusal.Error, Detail = refusal.Detail };
        NoteOutputs(command.Source.Source, command.Batches);
        var marks = change.Marks.UnionBy(stored.Marks, static mark => mark.Feed).OrderBy(static mark => mark.Feed);
        tables.Sources[(stored.TopicId, command.Source.Source)] =
            new SourceState { TopicId = stored.TopicId, Revision = apply.Index, Marks = { marks } }.ToByteArray();
        return new OffsetResult { Offset = apply.Index };
    }

    public SourceState StateOf(GetSource query)
    {
        var id = tables.FindTopic(query.Topic)?.Id ?? 0;
        return tables.Sources.Get((id, query.Source)) is { } row ? SourceState.Parser.ParseFrom(row) : new SourceState { TopicId = id };
    }

    private void NoteOutputs(string input, IEnumerable<PartitionBatch> batches)
    {
        foreach (var output in batches.Select(static batch => batch.Topic).Distinct())
        {
            if (!tables.Outputs.Contains((input, output)))
                tables.Outputs[(input, output)] = [];
        }
    }
}
