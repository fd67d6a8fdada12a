using Akka.Smr.Aggregates.Regions.Stamps;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates;

/// <summary>
/// Reads any number of aggregates as of one stamp, without locks. All reads at one stamp see one serializable state with whole
/// transactions, across shards and regions. Each region needs <see cref="RegionSettings.PastStates"/>, and must have been started on this
/// node, at least as a proxy. Thread-safe.
/// </summary>
/// <remarks>
/// A read is rejected as <see cref="SmrRejection.StateGone"/> if a replica no longer has the state. Repeat it at a current stamp. A stamp
/// in the future is <see cref="SmrRejection.StateTooOld"/>, and a region without past states is <see cref="SmrRejection.NotHandled"/>.
/// </remarks>
public static class SmrStampExtensions
{
    /// <summary>
    /// Returns a stamp at which some regions show everything that was acknowledged before the call, and nothing that is sent after it.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="regions">The names of all regions that will be read.</param>
    /// <exception cref="ArgumentException">No region is named.</exception>
    /// <exception cref="InvalidOperationException">A region was not started on this node.</exception>
    public static Task<SmrResult<long>> CurrentStamp(this Smr smr, params string[] regions) =>
        smr.CurrentStamp(regions, CancellationToken.None);

    /// <inheritdoc cref="CurrentStamp(Smr, string[])" path="/*[not(self::param)]" />
    /// <param name="smr">The plugin.</param>
    /// <param name="regions">The names of all regions that will be read.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<SmrResult<long>> CurrentStamp(
        this Smr smr, IEnumerable<string> regions, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(regions);
        var calls = CallsTo(smr, regions, cancellationToken);
        return calls.Count > 0 ? Run() : throw new ArgumentException("Name at least one region.", nameof(regions));

        async Task<SmrResult<long>> Run()
        {
            try
            {
                return new() { Value = await new StampSurvey(calls).FindAndClose().ConfigureAwait(false) };
            }
            catch (SmrRejectedException failure)
            {
                return new() { Outcome = SmrOutcome.Rejected, Rejection = failure.Reason, Detail = failure.Message };
            }
            catch (OperationCanceledException)
            {
                return new() { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.Canceled, Detail = "The caller stopped waiting." };
            }
        }
    }

    /// <summary>Queries any number of aggregates as of a stamp. The result has their replies and versions.</summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="stamp">A <see cref="TransactionResult.Stamp"/>, or the result of <c>CurrentStamp</c>.</param>
    /// <param name="reads">The region, id and query of each read.</param>
    /// <exception cref="ArgumentOutOfRangeException">The stamp is not a time in UTC ticks.</exception>
    /// <exception cref="InvalidOperationException">A region was not started on this node.</exception>
    public static Task<TransactionResult> ReadTogetherAt(
        this Smr smr, long stamp, params (string Region, string Id, object Query)[] reads) =>
        smr.ReadTogetherAt(stamp, reads, CancellationToken.None);

    /// <inheritdoc cref="ReadTogetherAt(Smr, long, ValueTuple{string, string, object}[])" path="/*[not(self::param)]" />
    /// <param name="smr">The plugin.</param>
    /// <param name="stamp">A <see cref="TransactionResult.Stamp"/>, or the result of <c>CurrentStamp</c>.</param>
    /// <param name="reads">The region, id and query of each read.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<TransactionResult> ReadTogetherAt(
        this Smr smr, long stamp, IEnumerable<(string Region, string Id, object Query)> reads,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(reads);
        ThrowIfNoStamp(stamp);
        var all = reads.ToList();
        foreach (var (_, id, query) in all)
        {
            ArgumentException.ThrowIfNullOrEmpty(id, nameof(reads));
            ArgumentNullException.ThrowIfNull(query, nameof(reads));
            Identifiers.ThrowIfMalformed(id, "aggregate id");
        }

        return Run(CallsTo(smr, all.Select(static read => read.Region), cancellationToken));

        async Task<TransactionResult> Run(List<ShardCalls> calls)
        {
            try
            {
                return await new StampReads(smr, stamp).Read(calls, all).ConfigureAwait(false);
            }
            catch (SmrRejectedException failure)
            {
                return new() { Outcome = SmrOutcome.Rejected, Rejection = failure.Reason, Detail = failure.Message };
            }
            catch (OperationCanceledException)
            {
                return new() { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.Canceled, Detail = "The caller stopped waiting." };
            }
        }
    }

    /// <summary>
    /// Streams a query's answer from every aggregate of a region that had events at a stamp, once each and in no useful order. That
    /// includes those that have ended since. It reads a page only when the caller has taken the previous one, so it needs little memory.
    /// </summary>
    /// <typeparam name="T">The type of the query's reply.</typeparam>
    /// <param name="smr">The plugin.</param>
    /// <param name="stamp">A <see cref="TransactionResult.Stamp"/>, or the result of <c>CurrentStamp</c>.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="query">A query of the region's aggregate.</param>
    /// <param name="cancellationToken">Ends the enumeration with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="SmrRejectedException">
    /// During the enumeration: the read cannot go on. The answers so far are those of the stamp, but they are incomplete.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">The stamp is not a time in UTC ticks.</exception>
    /// <exception cref="InvalidOperationException">The region was not started on this node, or a reply has another type.</exception>
    public static IAsyncEnumerable<AggregateReply<T>> ReadAllAt<T>(
        this Smr smr, long stamp, string region, object query, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(query);
        ThrowIfNoStamp(stamp);
        return new StampReads(smr, stamp).Scan<T>(new ShardCalls(smr, region, cancellationToken).Region, query, cancellationToken);
    }

    private static List<ShardCalls> CallsTo(Smr smr, IEnumerable<string> regions, CancellationToken cancellationToken) =>
        [.. regions.Distinct(StringComparer.Ordinal).Select(region => new ShardCalls(smr, region, cancellationToken))];

    private static void ThrowIfNoStamp(long stamp)
    {
        if (stamp <= 0 || stamp > DateTime.MaxValue.Ticks)
        {
            throw new ArgumentOutOfRangeException(
                nameof(stamp), stamp,
                "A stamp is a time in UTC ticks. Take it from a transaction or from CurrentStamp, after checking that the result is done. "
                + "The result of ReadTogether has none.");
        }
    }
}
