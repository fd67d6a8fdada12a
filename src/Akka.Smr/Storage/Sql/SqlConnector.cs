using System.Data.Common;
using System.Reflection;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Smr.Storage.Sql;

/// <summary>
/// Opens connections as a plugin of Akka.Persistence.Sql would: from the application's DataOptions, or else from the connection string.
/// Npgsql and LinqToDB belong to the application, and are loaded by name.
/// </summary>
internal sealed class SqlConnector
{
    private const string Setups = "Akka.Persistence.Sql.Config";
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly TimeSpan SlowOpen = TimeSpan.FromSeconds(3);
    private static readonly string[] HostKeys = ["Host", "Server"];
    private static readonly Lazy<Type> Npgsql = new(static () => Load("Npgsql.NpgsqlConnection", "Npgsql"));
    private static readonly Lazy<Type> LinqToDb = new(static () => Load("LinqToDB.Data.DataConnection", "linq2db"));

    // Connection strings or DataOptions, each of which tries another host first.
    private readonly object[] _routes;
    private int _route;

    /// <param name="system">The node.</param>
    /// <param name="plugin">The plugin's section, with its defaults.</param>
    public SqlConnector(ActorSystem system, Config plugin)
    {
        var options = DataOptionsOf(system, plugin);
        var given = options is null
            ? plugin.GetString("connection-string") ?? ""
            : $"{Get(options, "ConnectionOptions", "ConnectionString")}";
        Source = options ?? given;
        var provider = ProviderOf(system, plugin);
        var connectionString = IsPostgreSql(provider) ? ForPrimary(given) : given;
        if (options is null && !IsPostgreSql(provider))
            options = UseConnectionString(Activator.CreateInstance(Load("LinqToDB.DataOptions", "linq2db"))!, provider, connectionString);
        else if (options is not null && connectionString != given)
            options = UseConnectionString(options, connectionString);
        var others = IsPostgreSql(provider) ? WithOtherHostsFirst(connectionString) : [];
        _routes = [options ?? connectionString, .. others.Select(one => options is null ? one : UseConnectionString(options, one))];
    }

    /// <summary>The application's DataOptions or connection string. Connectors with equal ones open the same connections.</summary>
    public object Source { get; }

    /// <summary>Returns LinqToDB's name of the database in a plugin's DataOptions, or else in its settings.</summary>
    public static string ProviderOf(ActorSystem system, Config plugin)
    {
        var options = Get(DataOptionsOf(system, plugin), "ConnectionOptions");
        return $"{Get(options, "ProviderName") ?? Get(options, "DataProvider", "Name") ?? plugin.GetString("provider-name")}";
    }

    public static bool IsPostgreSql(string provider) => provider.Contains("PostgreSQL", StringComparison.OrdinalIgnoreCase)
        || provider.Contains("Npgsql", StringComparison.OrdinalIgnoreCase);

    /// <summary>Makes Npgsql choose the primary among several hosts. It would take a standby if the first is down or busy.</summary>
    public static string ForPrimary(string connectionString)
    {
        var parts = new DbConnectionStringBuilder { ConnectionString = connectionString };
        if (!ValuesOf(parts, HostKeys).Contains(',', StringComparison.Ordinal))
            return connectionString;
        parts.Remove("TargetSessionAttributes");
        parts["Target Session Attributes"] = "primary";

        // Npgsql would otherwise take a promoted server for a standby for up to ten seconds.
        if (!parts.ContainsKey("Host Recheck Seconds") && !parts.ContainsKey("HostRecheckSeconds"))
            parts["Host Recheck Seconds"] = 1;
        return parts.ConnectionString;
    }

    /// <summary>Returns an open connection, and the object whose disposal returns it to its pool.</summary>
    /// <param name="cancellation">Ends only the wait. A connection that opens later stays in its pool, for the next call.</param>
    public async Task<(DbConnection Connection, IAsyncDisposable Owner)> Open(CancellationToken cancellation)
    {
        var route = Volatile.Read(ref _route);

        // Npgsql tries the hosts in order, and waits 15 s for a silent one. It retries a silent host every 10 s.
        using var slow = _routes.Length > 1 ? new CancellationTokenSource(SlowOpen) : null;
        slow?.Token.Register(LeaveRoute);
        var opening = OpenBy(_routes[route]);
        try
        {
            return await opening.WaitAsync(cancellation).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            LeaveRoute();
            _ = ReturnToPool(opening);
            throw;
        }

        void LeaveRoute() => Interlocked.CompareExchange(ref _route, (route + 1) % _routes.Length, route);
    }

    private static async Task ReturnToPool(Task<(DbConnection, IAsyncDisposable Owner)> opening)
    {
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully)
            await (await opening.ConfigureAwait(false)).Owner.DisposeAsync().ConfigureAwait(false);
    }

    private static IEnumerable<string> WithOtherHostsFirst(string connectionString)
    {
        var parts = new DbConnectionStringBuilder { ConnectionString = connectionString };
        var hosts = ValuesOf(parts, HostKeys).Split(',');
        for (var first = 1; first < hosts.Length; first++)
        {
            parts[HostKeys.First(parts.ContainsKey)] = string.Join(',', hosts.Skip(first).Concat(hosts.Take(first)));
            yield return parts.ConnectionString;
        }
    }

    private static async Task<(DbConnection, IAsyncDisposable)> OpenBy(object route)
    {
        var owner = (IAsyncDisposable)Create(route is string ? Npgsql.Value : LinqToDb.Value, route);
        try
        {
            if (owner is DbConnection connection)
            {
                await connection.OpenAsync().ConfigureAwait(false);
                return (connection, owner);
            }

            // This runs the application's connection factory and interceptors.
            var ensure = LinqToDb.Value.GetMethod("EnsureConnectionAsync", [typeof(CancellationToken)])!;
            await ((Task)ensure.Invoke(owner, [CancellationToken.None])!).ConfigureAwait(false);
            return ((DbConnection)Get(owner, "Connection")!, owner);
        }
        catch
        {
            await owner.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static object UseConnectionString(params object[] arguments) => Load("LinqToDB.DataOptionsExtensions", "linq2db")
        .GetMethod("UseConnectionString", [.. arguments.Select(static argument => argument.GetType())])!.Invoke(null, arguments)!;

    private static object? DataOptionsOf(ActorSystem system, Config plugin)
    {
        object?[] arguments = [plugin.GetString("plugin-id") ?? "", null];
        return SetupOf(system, "MultiDataOptionsSetup") is { } many
            && many.GetType().GetMethod("TryGetDataOptionsFor")!.Invoke(many, arguments) is true
                ? arguments[1]
                : Get(SetupOf(system, "DataOptionsSetup"), "DataOptions");
    }

    private static object? SetupOf(ActorSystem system, string name)
    {
        var get = typeof(ActorSystemSetup).GetMethod(nameof(ActorSystemSetup.Get))!;
        var option = get.MakeGenericMethod(Load($"{Setups}.{name}", "Akka.Persistence.Sql")).Invoke(system.Settings.Setup, null);
        return Get(option, "HasValue") is true ? Get(option, "Value") : null;
    }

    private static string ValuesOf(DbConnectionStringBuilder parts, string[] keys) =>
        string.Join(';', keys.Where(parts.ContainsKey).Select(key => parts[key]));

    private static object? Get(object? target, params string[] path) =>
        path.Aggregate(target, static (value, name) => value?.GetType().GetProperty(name, Instance)!.GetValue(value));

    private static object Create(Type type, object argument) => Activator.CreateInstance(
        type, BindingFlags.Instance | BindingFlags.Public | BindingFlags.DoNotWrapExceptions, null, [argument], null)!;

    private static Type Load(string type, string package) => Type.GetType($"{type}, {package}")
        ?? throw new ConfigurationException($"A group in this database needs the type {type}. Add the package {package}.");
}
