using Xunit;

namespace Akka.Smr.Coordination.Tests.Support;

/// <summary>The collection of test classes that share one set of nodes and stop none of them.</summary>
[CollectionDefinition(Name)]
public sealed class SharedNodes : ICollectionFixture<CoordinationNodes>
{
    public const string Name = "shared nodes";
}
