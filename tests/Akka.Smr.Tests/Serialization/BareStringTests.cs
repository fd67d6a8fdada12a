using Akka.Smr.Fidelity;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests a message that is only a string, on a node that binds Akka.Remote's serializer to it.</summary>
[Hazard(105)]
public sealed class BareStringTests() : ChangedTypesTest("""
    akka.actor {
      serializers.primitive = "Akka.Remote.Serialization.PrimitiveSerializers, Akka.Remote"
      serialization-bindings { "System.String" = primitive }
      serialization-identifiers { "Akka.Remote.Serialization.PrimitiveSerializers, Akka.Remote" = 17 }
      serialization-settings.primitive.use-legacy-behavior = on
    }
    """)
{
    private const string Cut = "a\ud83d";

    [Fact]
    public void Unpaired_surrogate_survives_in_the_fourth_format_and_other_text_keeps_its_bytes()
    {
        Assert.Equal(Cut, Read(Write(Cut, 4)));
        Assert.Equal(Cut, Load<string>(Save(Cut, 4)));
        Assert.Equal("a\ufffd", Read(Write(Cut, 3)));
        Assert.Equal(Write("a\ud83d\ude00", 3), Write("a\ud83d\ude00", 4));
    }

    [Fact]
    public void Request_with_an_unpaired_surrogate_is_refused()
    {
        using var check = PayloadSession.Enter(new() { Check = new LossGuard(ComparisonRule.Request) });

        Assert.Contains("U+D83D", Assert.Throws<LossyStateException>(() => Write(Cut, 4)).Message, StringComparison.Ordinal);
    }
}
