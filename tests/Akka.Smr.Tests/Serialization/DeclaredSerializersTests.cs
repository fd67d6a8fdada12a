using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Serializers;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

public sealed class DeclaredSerializersTests : ActorSystemTest
{
    private interface IMarked;

    private interface IPart : IMarked;

    private ByteArraySerializer Bound => field ??= new ByteArraySerializer((ExtendedActorSystem)Sys);

    [Fact]
    public void Nearest_binding_applies()
    {
        Assert.IsType<NewtonSoftJsonSerializer>(DeclaredSerializers.Of(Sys.Serialization, typeof(Part)));

        Sys.Serialization.AddSerializationMap(typeof(IMarked), new ByteArraySerializer((ExtendedActorSystem)Sys));
        Sys.Serialization.AddSerializationMap(typeof(IPart), Bound);

        Assert.Same(Bound, DeclaredSerializers.Of(Sys.Serialization, typeof(IPart)));
        Assert.Same(Bound, DeclaredSerializers.Of(Sys.Serialization, typeof(Part)));
    }

    /// <summary>A binding that is added later shows whether the question has left one, regardless of the order of Akka's table.</summary>
    [Theory]
    [InlineData(typeof(IPart))]
    [InlineData(typeof(Part))]
    public void Inspecting_a_snapshot_type_leaves_no_binding_for_its_subtypes(Type snapshot)
    {
        _ = new KeptMembers(snapshot, Sys.Serialization).Of(typeof(Uri));

        Sys.Serialization.AddSerializationMap(typeof(IMarked), Bound);

        Assert.Same(Bound, Sys.Serialization.FindSerializerForType(snapshot));
    }

    private abstract record Part : IPart;
}
