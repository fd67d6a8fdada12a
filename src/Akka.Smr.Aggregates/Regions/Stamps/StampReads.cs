using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Aggregates.Regions.Stamps;

/// <summary>Reads given aggregates, or all of a region, at one stamp.</summary>
internal sealed class StampReads(Smr smr, long stamp)
{
    private const int MaxReadsPerRequest = 256;

    /// <summary>Reads all shards at once, each page by page. Throws <see cref="SmrRejectedException"/>.</summary>
    public async Task<TransactionResult> Read(IReadOnlyList<ShardCalls> regions, List<(string Region, string Id, object Query)> reads)
    {
        var (reader, answers) = (new StampReader(regions, stamp), new StampAnswer[reads.Count]);
        var slices = reads.ConvertAll(static read => Slices.Of(read.Id));
        await Task.WhenAll(
            from region in regions
            let positions = Enumerable.Range(0, reads.Count).Where(at => reads[at].Region == region.Region).OrderBy(at => slices[at])
            from ofShard in region.ByShard(positions, at => slices[at])
            select ReadShard(region, ofShard)).ConfigureAwait(false);
        if (Array.FindIndex(answers, static answer => answer.Refusal is not null) is >= 0 and var refused)
            return new TransactionResult { Outcome = SmrOutcome.Failed, FailedStep = refused, Detail = answers[refused].Refusal };
        return new TransactionResult
        {
            Outcome = SmrOutcome.Done,
            Stamp = stamp,
            Replies = Array.ConvertAll(answers, ReplyIn),
            Versions = Array.ConvertAll(answers, static answer => answer.Result.Version),
        };

        async Task ReadShard(ShardCalls region, List<int> positions)
        {
            for (var (next, count) = (0, MaxReadsPerRequest); next < positions.Count;)
            {
                var query = new ReadAtStamp(stamp, [.. positions.Skip(next).Take(count).Select(at => (reads[at].Id, reads[at].Query))]);
                try
                {
                    var page = await reader.Read(region, slices[positions[next]], query, continues: next > 0).ConfigureAwait(false);
                    foreach (var answer in page.Answers)
                        answers[positions[next++]] = answer;
                }
                catch (SmrRejectedException failure) when (failure.Reason == SmrRejection.TooLarge && query.Reads.Count > 1)
                {
                    count = query.Reads.Count / 2;
                }
            }
        }
    }

    /// <summary>Reads the slices in order. The next page is requested when the caller has taken the previous one.</summary>
    public async IAsyncEnumerable<AggregateReply<T>> Scan<T>(
        string name, object query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var region = new ShardCalls(smr, name, cancellationToken);
        var reader = new StampReader([region], stamp);
        for (var (at, continues) = (default(ScanPosition), false); at.Slice < Slices.Count;)
        {
            var page = await reader.Read(region, at.Slice, new ScanAtStamp(stamp, query, at), continues).ConfigureAwait(false);
            (at, continues) = (page.Next, !page.EndsShard);
            foreach (var answer in page.Answers)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var value = answer.Refusal is null ? ReplyIn<T>(answer) : default!;
                yield return new() { Id = answer.Id, Version = answer.Result.Version, Refusal = answer.Refusal, Value = value };
            }
        }
    }

    private T ReplyIn<T>(StampAnswer answer)
    {
        var read = ReplyIn(answer);
        return UnionType.TryConvert<T>(read, out var reply) ? reply : throw new InvalidOperationException(
            $"The reply of the aggregate \"{answer.Id}\" is {UnionType.Describe(read)}, and not {typeof(T)}.");
    }

    private object? ReplyIn(StampAnswer answer)
    {
        try
        {
            return answer.Result.Reply.Length == 0 ? null : UserPayload.Decode(smr.System.Serialization, answer.Result.Reply);
        }
        catch (Exception unreadable)
        {
            throw new SmrRejectedException(
                SmrRejection.NotSerializable,
                $"The reply of the aggregate \"{answer.Id}\" can't be read on this node: {unreadable.Message}");
        }
    }
}
