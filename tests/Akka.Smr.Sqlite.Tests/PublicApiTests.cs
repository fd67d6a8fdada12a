using Xunit;

namespace Akka.Smr.Sqlite.Tests;

public class PublicApiTests
{
    /// <summary>Akka.Smr finds the storage by name, so the approved API is empty.</summary>
    [Fact]
    public void Package_has_no_public_API() => Assert.Empty(typeof(SqliteTableStorage).Assembly.GetExportedTypes());
}
