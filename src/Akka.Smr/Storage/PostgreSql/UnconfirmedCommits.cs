using System.Collections.Concurrent;
using System.Data.Common;
using System.Reflection;
using Akka.Configuration;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>
/// Watches a connection for the warning with which PostgreSQL ends a commit's wait for a synchronous standby. Such a commit is reported as
/// successful, although the standby may lack it.
/// </summary>
internal sealed class UnconfirmedCommits : IDisposable
{
    // The server's function that sends the warning. Unlike the text, its name does not depend on the language.
    private const string Routine = "SyncRepWaitForLSN";

    private static readonly ConcurrentDictionary<Type, EventInfo> Events = new();
    private static readonly MethodInfo Handler =
        typeof(UnconfirmedCommits).GetMethod(nameof(OnNotice), BindingFlags.Instance | BindingFlags.NonPublic)!;

    private readonly DbConnection _connection;
    private readonly EventInfo _event;
    private readonly Delegate _handler;

    public UnconfirmedCommits(DbConnection connection)
    {
        _connection = connection;
        _event = Events.GetOrAdd(connection.GetType(), static type => type.GetEvent("Notice") ?? throw new ConfigurationException(
            $"The DataOptions of a group on PostgreSQL must create an NpgsqlConnection, but create a {type}. Do not wrap the connection."));
        _handler = Handler.CreateDelegate(_event.EventHandlerType!, this);
        _event.AddEventHandler(connection, _handler);
    }

    public bool HasOccurred { get; private set; }

    public void Dispose() => _event.RemoveEventHandler(_connection, _handler);

    private void OnNotice(object _, EventArgs arguments)
    {
        var notice = arguments.GetType().GetProperty("Notice")!.GetValue(arguments)!;
        HasOccurred |= notice.GetType().GetProperty("Routine")!.GetValue(notice) is Routine;
    }
}
