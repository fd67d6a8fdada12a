using System.Data.Common;
using System.Globalization;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The write of a projection's row, in a transaction that is open or has committed.</summary>
/// <param name="Token">The token that it stores.</param>
/// <param name="Problem">The text of the column <c>problem</c>.</param>
/// <param name="Ctid">In PostgreSQL, the place of the row that has the positions.</param>
/// <param name="Summary">Null unless that is the <see cref="BatchRow"/>.</param>
internal sealed record RowWrite(long Token, string Problem, string Ctid = "", RowSummary? Summary = null);

/// <summary>The projection's own row, while it refers to the <see cref="BatchRow"/>.</summary>
/// <param name="Version">The value of its column <c>version</c>, which ends the key of the batch row.</param>
/// <param name="Token">The value of its column <c>token</c>.</param>
/// <param name="Ctid">Its place in the table.</param>
/// <param name="WrittenAt">The time of its write.</param>
internal sealed record RowSummary(int Version, long Token, string Ctid, TimeSpan WrittenAt);

/// <summary>
/// A second row in <c>smr_projections</c>, which takes a projection's batches beside a long transaction in PostgreSQL. There, a lookup and
/// a check of the primary key read every version with the same key. So this row keeps getting a new key.
/// </summary>
/// <remarks>
/// The projection's own row then is a summary, whose version names the key, and is so high that Akka.Smr 2.0.0 stands by. The token is the
/// exclusive or of both rows' tokens, and each batch locks the summary. So every write of either row fences the runner. Any write other
/// than a batch first moves the positions back.
/// </remarks>
internal sealed class BatchRow(ProjectionCommands commands)
{
    /// <summary>The source of a query for the projection's state, with the table's columns.</summary>
    public const string Merged = """
        (select own.name, own.runner, own.problem, own.token # coalesce(batch.token, 0) as token,
          coalesce(batch.version, own.version) as version, coalesce(batch.source, own.source) as source,
          coalesce(batch.positions, own.positions) as positions, coalesce(batch.lag_ms, own.lag_ms) as lag_ms,
          coalesce(batch.is_stopped, own.is_stopped) as is_stopped
        from smr_projections own
        left join lateral (select * from smr_projections where name = own.name || ' batch ' || own.version limit 1) batch on true) merged
        """;

    /// <summary>
    /// Moves the positions back, and leaves the state as it is. It does nothing during a batch. The following update then misses too,
    /// because no runner has a summary's own token. The lock of the batch row replaces a version that is newer than the snapshot.
    /// </summary>
    public const string MoveBack = $"""
        update smr_projections own set version = batch.version, source = batch.source, token = own.token # batch.token,
          positions = batch.positions, lag_ms = batch.lag_ms, is_stopped = batch.is_stopped
        from (select * from smr_projections where name = (
          select {Prefix} || version from smr_projections where name = @name and version >= {FirstVersion} for update skip locked)
          for update) batch
        where own.name = @name;
        """;

    /// <summary>Like <see cref="MoveBack"/>, but waits for a batch.</summary>
    public const string WaitAndMoveBack = $"select 1 from smr_projections where name = @name for update; {MoveBack}";

    private const string FirstVersion = "2147000000";
    private const int Versions = 400_000;
    private const string Prefix = "@name || ' batch '";
    private const string Progress = "source = @source, positions = @positions, lag_ms = @lag";

    private const string Advance = $"""
        update smr_projections set token = @token # @summary, {Progress}, is_stopped = @stopped
        where ctid = @batch::tid and token = @expected # @summary
          and exists (select from smr_projections where ctid = @own::tid and token = @summary for update skip locked)
        """;

    // A former batch row is used again, so that the role needs no right to delete. The scan for it runs once after a takeover.
    private const string Rekey = $"""
        update smr_projections set name = {Prefix} || @next
        where not exists (select from smr_projections where name = {Prefix} || @next) and name = coalesce(
          (select name from smr_projections where name = {Prefix} || @last),
          (select name from smr_projections where starts_with(name, {Prefix}) limit 1));
        insert into smr_projections values ({Prefix} || @next, @version, @source, -1, @positions, '', @lag, '', @stopped)
        on conflict (name) do update set version = @version, token = -1, {Progress}, is_stopped = @stopped
        """;

    private const string Summarize = $"update smr_projections set version = @next, token = ~@token, {Progress} where ctid = @own::tid";

    private readonly RowMoves _moves = new();
    private volatile RowWrite? _last;
    private int _lastVersion;

    /// <summary>Returns false if this node has stored a token in the projection's own row, so that nothing must move back.</summary>
    public bool MayBeInUse(long token) => _last is not { Summary: null } last || last.Token != token;

    /// <summary>Returns the statement that begins a batch after a token; null if the batch must write the projection's own row.</summary>
    public (string Sql, (string, object)[] Values, RowSummary Summary)? Begin(long token, string problem) =>
        _last is { Summary: { } summary } last && last.Token == token && last.Problem == problem && _moves.AreFrequent
            ? (Advance, [("batch", last.Ctid), ("own", summary.Ctid), ("summary", summary.Token)], summary)
            : null;

    /// <summary>
    /// Ends a batch. It begins to use this row if the projection's own row keeps moving. It also renews the key and the summary, from which
    /// the waits and the status of version 2.0.0 read the positions.
    /// </summary>
    /// <param name="transaction">The batch's transaction.</param>
    /// <param name="write">The batch's write.</param>
    /// <param name="progress">The parameters with the values of the row.</param>
    /// <param name="cancellation">Cancels the statements.</param>
    public async Task<RowWrite> End(DbTransaction transaction, RowWrite write, (string, object)[] progress, CancellationToken cancellation)
    {
        if (commands.Host is not { } host || !host.HasLevel())
            return write;
        if (write.Summary is null)
            _moves.Observe(write.Ctid);
        var isDue = write.Summary is { } last ? host.Now() - last.WrittenAt >= host.Settings.RenewInterval : _moves.AreFrequent;
        if (!isDue)
            return write;
        var version = int.Parse(FirstVersion, CultureInfo.InvariantCulture) + (int)((ulong)write.Token % Versions);
        (string, object)[] values = [.. progress, ("last", _lastVersion), ("next", version), ("own", write.Summary?.Ctid ?? write.Ctid)];
        var batch = await Update(Rekey).ConfigureAwait(false);
        var own = await Update(Summarize).ConfigureAwait(false);
        _moves.Observe(own);
        return write with { Ctid = batch, Summary = new RowSummary(version, ~write.Token, own, host.Now()) };

        async Task<string> Update(string sql) =>
            await commands.Update(transaction.Connection!, transaction, sql, mayWait: false, values, cancellation).ConfigureAwait(false)
            ?? throw new TransactionEndedException("The projection's code has changed the table smr_projections.");
    }

    public void OnCommitted(RowWrite write)
    {
        _lastVersion = write.Summary?.Version ?? _lastVersion;
        _last = write;
    }
}
