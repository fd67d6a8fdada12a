using System.Reflection;
using Xunit.Sdk;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>How a test reaches PostgreSQL.</summary>
public enum PostgreSqlRoute
{
    Direct,
    PgBouncer,
    Pgpool,
}

/// <summary>A case of a theory whose first parameter is a route. It is skipped with a reason if that route is not available.</summary>
public sealed class PostgreSqlRouteAttribute : DataAttribute
{
    private readonly object[] _arguments;

    public PostgreSqlRouteAttribute(PostgreSqlRoute route, params object[] further)
    {
        _arguments = [route, .. further];
        if (!PostgreSqlServer.IsAvailable)
            Skip = new PostgreSqlFactAttribute().Skip;
        else if (route == PostgreSqlRoute.PgBouncer && PgBouncer.Program is null)
            Skip = "Install pgbouncer, as .ci/run does.";
        else if (route == PostgreSqlRoute.Pgpool && Pgpool.Program is null)
            Skip = "Install pgpool2, as .ci/run does.";
    }

    /// <summary>True if the test also needs the server's programs.</summary>
    public bool StartsServers
    {
        get;
        set
        {
            field = value;
            if (value && PostgreSqlServer.Programs is null)
                Skip ??= "Install Debian's package postgresql, as .ci/run does.";
        }
    }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [_arguments];
}
