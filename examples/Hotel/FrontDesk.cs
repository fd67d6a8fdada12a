using System.Data.Common;
using Akka.Smr.Aggregates;
using Akka.Smr.Projections;
using Dapper;

namespace Hotel;

/// <summary>A stay with its guest, whose name and address are null after an erasure. Each version is valid in <c>If-Match</c>.</summary>
public sealed record DeskRow(
    string Stay, string StayVersion, long Room, long DueCents, string Status,
    string Guest, string? GuestVersion, string? Name, string? Email);

/// <summary>
/// The read model of the guests and the stays. Each event takes effect exactly once. The statements work on SQLite and on PostgreSQL. After
/// you change a table, raise the version, which rebuilds the tables from the events.
/// </summary>
public sealed class FrontDesk() : SqlProjection(ProjectionName, version: 1)
{
    public const string ProjectionName = "front-desk";

    /// <summary>Returns up to 200 stays, the open ones first. A stay's guest may be missing, because a purge removes its events.</summary>
    public static Task<IEnumerable<DeskRow>> Read(DbConnection connection) => connection.QueryAsync<DeskRow>(
        """
        select s.id as Stay, s.version as StayVersion, s.room, s.due_cents as DueCents, s.status,
               s.guest, g.version as GuestVersion, g.name, g.email
        from stays s left join guests g on g.id = s.guest
        order by s.status = 'open' desc, s.room, s.id limit 200
        """);

    public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) => transaction.Connection!.ExecuteAsync(
        """
        drop table if exists guests;
        drop table if exists stays;
        create table guests (id text primary key, version text not null, name text not null, email text not null);
        create table stays (
          id text primary key, version text not null, guest text not null, room bigint not null, due_cents bigint not null,
          status text not null);
        """,
        transaction: transaction);

    public override async Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
    {
        foreach (var e in events)
        {
            var table = e.Region == Guest.Region ? "guests" : "stays";
            var (sql, values) = e.Event switch
            {
                Registered registered => ("insert into guests values (@Id, @Version, @Name, @Email)", registered),
                EmailChanged changed => ("update guests set version = @Version, email = @Email where id = @Id", changed),
                CheckedIn(var guest, var room) =>
                    ("insert into stays values (@Id, @Version, @guest, @room, 0, 'open')", new { guest = guest.ToString(), room }),
                Charged charged => ("update stays set version = @Version, due_cents = due_cents + @Cents where id = @Id", charged),
                Paid paid => ("update stays set version = @Version, due_cents = due_cents - @Cents where id = @Id", paid),
                CheckedOut => ("update stays set version = @Version, status = 'closed' where id = @Id", null),
                AggregateErased => ($"delete from {table} where id = @Id", null),

                // Every event changes the version. A row that missed one would have a version that no command accepts.
                _ => ($"update {table} set version = @Version where id = @Id", (object?)null),
            };
            var parameters = new DynamicParameters(values);
            parameters.AddDynamicParams(new { Id = e.AggregateId, Version = e.Version.ToString() });
            await transaction.Connection!.ExecuteAsync(sql, parameters, transaction);
        }
    }
}
