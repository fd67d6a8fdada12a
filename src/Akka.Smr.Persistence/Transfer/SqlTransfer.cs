using System.Data.Common;
using Akka.Actor;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Transfer.Sql;

namespace Akka.Smr.Persistence.Transfer;

/// <summary>An import or export between a replicated journal and SQL tables.</summary>
internal sealed class SqlTransfer(ActorSystem system, DbConnection connection, SqlTables tables, string journal, bool isImport)
    : TransferRunner(CheckedClient(system, connection, tables, journal), isImport)
{
    protected override async Task<JournalTransferProgress> Transfer(
        bool finishes, Action<JournalTransferProgress> report, CancellationToken cancellation)
    {
        ITransferEnd sql = await SqlEnd.Open(Client.System, connection, tables, Client.Group.Group, cancellation).ConfigureAwait(false);
        ITransferEnd own = new JournalEnd(Client, isTarget: IsImport, tables.DropAdapterManifests, cancellation)
        {
            SourceFilter = IsImport ? tables.ReplayFilterIn(Client.System) : null,
        };
        var transfer = new JournalTransfer(IsImport ? sql : own, IsImport ? own : sql, hasSnapshots: tables.Snapshots is not null, report);
        return await (finishes ? transfer.Finish() : transfer.Copy()).ConfigureAwait(false);
    }

    private static JournalClient CheckedClient(ActorSystem system, DbConnection connection, SqlTables tables, string journal)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(tables);
        _ = SqlDatabase.IsPostgresConnection(connection);
        return JournalGroups.Of(system).Client(journal);
    }
}
