using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>The test collection that packs the packages once for all tests.</summary>
[CollectionDefinition("Packages")]
public sealed class PackagesCollection : ICollectionFixture<Feed>;
