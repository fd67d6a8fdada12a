using System.Data.Common;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Transfer.Sql;

namespace Akka.Smr.Persistence.Transfer;

/// <summary>Runs the calls of an import or export between a replicated journal and SQL tables, and logs their progress.</summary>
internal sealed class SqlTransfer
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(5);

    private readonly DbConnection _connection;
    private readonly SqlTables _tables;
    private readonly bool _isImport;
    private int _isRunning;

    public SqlTransfer(ActorSystem system, DbConnection connection, SqlTables tables, string journal, bool isImport)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(tables);
        _ = SqlDatabase.IsPostgresConnection(connection);
        (Client, _connection, _tables, _isImport) = (JournalGroups.Of(system).Client(journal), connection, tables, isImport);
    }

    public JournalClient Client { get; }

    public async Task<JournalTransferProgress> Run(
        bool finishes, IProgress<JournalTransferProgress>? progress, CancellationToken cancellation)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 1)
            throw new InvalidOperationException("Another call is using the connection. Await it before the next Copy or Finish.");
        try
        {
            ITransferEnd sql = await SqlEnd.Open(Client.System, _connection, _tables, Client.Group.Group, cancellation)
                .ConfigureAwait(false);
            ITransferEnd journal = new JournalEnd(Client, isTarget: _isImport, _tables.DropAdapterManifests, cancellation);
            var transfer = new JournalTransfer(
                _isImport ? sql : journal, _isImport ? journal : sql, hasSnapshots: _tables.Snapshots is not null, Reporter(progress));
            return await (finishes ? transfer.Finish() : transfer.Copy()).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    private Action<JournalTransferProgress> Reporter(IProgress<JournalTransferProgress>? progress)
    {
        var log = Logging.GetLogger(Client.System, _isImport ? typeof(JournalImport) : typeof(JournalExport));
        var clock = Client.System.Scheduler;
        var loggedAt = clock.MonotonicClock;
        return next =>
        {
            if (next.Step == JournalTransferStep.Done || clock.MonotonicClock - loggedAt >= LogInterval)
            {
                loggedAt = clock.MonotonicClock;
                log.Info("Journal {0}, {1}. {2}", Client.Group.Group, _isImport ? "import" : "export", next);
            }

            progress?.Report(next);
        };
    }
}
