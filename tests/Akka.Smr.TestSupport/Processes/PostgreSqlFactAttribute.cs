using Xunit;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>A test that needs a PostgreSQL server. It is skipped with a reason if none is named.</summary>
public sealed class PostgreSqlFactAttribute : FactAttribute
{
    public PostgreSqlFactAttribute()
    {
        if (!PostgreSqlServer.IsAvailable)
            Skip = $"Set {PostgreSqlServer.Variable} to the connection string of a PostgreSQL server, as .ci/run does.";
    }
}
