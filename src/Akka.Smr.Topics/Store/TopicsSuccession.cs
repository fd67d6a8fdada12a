using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Store.Transactions;

namespace Akka.Smr.Topics.Store;

/// <summary>Adjusts the state after a restore, recovery or promotion, so that nothing of the lost history is issued again.</summary>
internal static class TopicsSuccession
{
    public static void Adjust(TopicTables tables, Succession succession)
    {
        tables.Changes.Forget();
        var partitions = tables.Topics.Range(Limits.Partitions)
            .SelectMany(row => tables.PartitionsOf(TopicEntry.Parser.ParseFrom(row.Value))).ToList();
        var forked = tables.ChangeHead(head =>
        {
            // A partition averages fewer than a million records a second, so the time in microseconds exceeds every lost offset.
            var highest = partitions.Select(static partition => partition.Row.End).Concat([head.ForkOffset, head.DeletedEnd]).Max();
            head.ForkOffset = RestoreIndexGap.StartAfter(highest, succession.UtcMicroseconds);
            head.ForkedAtMs = succession.UtcMicroseconds / TimeSpan.MicrosecondsPerMillisecond;
            head.ForgottenProducer = head.LastProducer = RestoreIndexGap.StartAfter(head.LastProducer, succession.UtcMicroseconds);
            head.OpenTransactions = 0;
        });

        foreach (var partition in partitions)
        {
            var gaps = partition.Row.Gaps;
            gaps.Add(new OffsetGap { From = partition.Row.End, To = forked.ForkOffset });

            // Readers between the two oldest forks are then refused too.
            if (gaps.Count > Partition.MaxGaps)
            {
                gaps[1].From = gaps[0].From;
                if (gaps[0].HasAbortedFrom)
                    gaps[1].AbortedFrom = gaps[0].AbortedFrom;
                gaps.RemoveAt(0);
            }

            (partition.Row.End, partition.Row.ForkedProducer) = (forked.ForkOffset, forked.LastProducer);
            if (partition.Row.HasStable)
                AbortTransactions(tables.TransactionsIn(partition), gaps[^1], succession);
            tables.Save(partition);
        }

        // Each transactional id drops its producer and its transaction when it is next loaded.
        tables.Open.Clear();
        tables.Parts.Clear();
        tables.Pending.Clear();

        // Each consumer group drops its members when it is next loaded.
        tables.Members.Clear();
        succession.SuspendsScheduledWork = false;
    }

    /// <summary>Ends the oldest transaction last, so that the stable offset moves only once.</summary>
    private static void AbortTransactions(PartitionTransactions transactions, OffsetGap gap, Succession succession)
    {
        var now = (succession.ClusterTimeTicks / TimeSpan.TicksPerMillisecond) + 1;
        foreach (var (producer, firstOffset) in transactions.Writers().OrderByDescending(static writer => writer.FirstOffset))
        {
            transactions.End(producer, commits: false, now, succession.UtcMicroseconds / TimeSpan.MicrosecondsPerMillisecond);
            gap.AbortedFrom = firstOffset;
        }
    }
}
