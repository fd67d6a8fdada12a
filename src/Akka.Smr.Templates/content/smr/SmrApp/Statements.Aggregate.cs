using System.Data.Common;
using System.Globalization;
using Akka.Smr.Aggregates;
using Akka.Smr.Projections;
using Dapper;
using Microsoft.Data.Sqlite;

namespace SmrApp;

/// <summary>
/// Fills a table with the deposits and withdrawals of all accounts. Each event takes effect exactly once. The statements work on SQLite
/// and on PostgreSQL. After you change the table, raise the version, which rebuilds it.
/// </summary>
public sealed class Statements() : SqlProjection("statements", version: 1)
{
    /// <summary>Opens a SQLite file that the nodes of one machine share.</summary>
    public static DbDataSource OpenSqlite(string folder)
    {
        var file = Path.Combine(Directory.CreateDirectory(folder).FullName, "statements.db");
        var database = SqliteFactory.Instance.CreateDataSource(new SqliteConnectionStringBuilder { DataSource = file }.ToString());
        using var connection = database.OpenConnection();
        connection.Execute("pragma journal_mode = wal");
        return database;
    }

    /// <summary>Returns an account's amounts, oldest first. Those of withdrawals are negative.</summary>
    public static Task<IEnumerable<decimal>> Read(DbConnection connection, string account) =>
        connection.QueryAsync<decimal>("select amount from statements where account = @account order by number", new { account });

    // The amount is a text, because SQLite has no exact decimal type.
    public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) => transaction.Connection!.ExecuteAsync(
        """
        drop table if exists statements;
        create table statements (account text not null, number bigint not null, amount text not null, primary key (account, number));
        """,
        transaction: transaction);

    public override async Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
    {
        var connection = transaction.Connection!;
        foreach (var e in events)
        {
            await (e.Event switch
            {
                Deposited deposited => Insert(e, deposited.Amount),
                Withdrawn withdrawn => Insert(e, -withdrawn.Amount),
                AggregateErased =>
                    connection.ExecuteAsync("delete from statements where account = @id", new { id = e.AggregateId }, transaction),
                _ => Task.CompletedTask,
            });
        }

        Task Insert(AggregateEvent e, decimal amount) => connection.ExecuteAsync(
            "insert into statements values (@AggregateId, @Sequence, @Amount)",
            new { e.AggregateId, e.Sequence, Amount = amount.ToString(CultureInfo.InvariantCulture) },
            transaction);
    }
}
