using Akka.Configuration;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Reads the defaults of Akka.Persistence.Sql by reflection, because this project does not compile against that package.</summary>
internal static class SqlDefaults
{
    public static Config Config { get; } = (Config)Type.GetType("Akka.Persistence.Sql.SqlPersistence, Akka.Persistence.Sql")!
        .GetField("DefaultConfiguration")!.GetValue(null)!;
}
