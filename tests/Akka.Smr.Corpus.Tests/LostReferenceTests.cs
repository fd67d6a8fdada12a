using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Corpus.Tests.Models;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Corpus.Tests;

/// <summary>Tests that <see cref="StoredTypesCheck"/> finds the models that are wrong if the code relies on a reference.</summary>
public sealed class LostReferenceTests
{
    private static readonly Config Hyperion = ConfigurationFactory.ParseString($$"""
        akka.actor.serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
        akka.actor.serialization-bindings { "{{typeof(IHyperion).FullName}}, Akka.Smr.Corpus.Tests" = hyperion }
        """);

    [Theory]
    [InlineData(typeof(Quota), "private init")]
    [InlineData(typeof(Line), "[OnDeserialized]")]
    [InlineData(typeof(NamedInstances.Packed<NamedInstances.Closed>), "ISurrogated")]
    public void Type_that_loses_a_reference_fails_until_the_file_accepts_it(Type type, string remedy)
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "Stored.types");
        Assert.Throws<StoredTypesException>(() => Check(file, type));

        var error = Assert.Throws<StoredTypesException>(() => Check(file, type)).Message;
        var acceptance = error.Split(Environment.NewLine)[^1];
        File.AppendAllLines(file, [acceptance]);
        Check(file, type);

        Assert.Contains(remedy, error, StringComparison.Ordinal);
        Assert.Contains(acceptance, File.ReadAllLines(file));
    }

    [Fact]
    public void Instances_that_are_read_as_themselves_pass()
    {
        using var folder = new TemporaryFolder();

        Check(
            Path.Combine(folder.Path, "Stored.types"), typeof(NamedInstances.Closed), typeof(NamedInstances.Stage),
            typeof(NamedInstances.Rate), typeof(NamedInstances.Step), typeof(NamedInstances.Packed<NamedInstances.Parked>));
    }

    private static void Check(string file, params Type[] types) =>
        StoredTypesCheck.Of(Props.Create<StoredLibraryTypeTests.Storing<int>>(), file, types, Hyperion);

    public sealed class Quota(int left)
    {
        public static readonly Quota Small = new(1);
        public static readonly Quota Large = new(9);

        public int Left { get; private set; } = left;

        public bool TryUse() => Left-- > 0;
    }

    public sealed class Line
    {
        public event Action? Changed;

        public void Change() => Changed?.Invoke();
    }
}
