using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Aggregates;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>A message or state of an <see cref="Account"/>, which consists of one number.</summary>
internal interface IAmount
{
    long Amount { get; }
}

/// <summary>Both a command and its event. A negative amount is a withdrawal.</summary>
internal sealed record Booking(long Amount) : IAmount;

internal sealed record Funds(long Amount) : IAmount;

internal sealed record GetFunds;

/// <summary>An account that refuses to be overdrawn.</summary>
internal sealed class Account : Aggregate<Funds>
{
    public Account()
        : base(new Funds(BankClients.OpeningBalance))
    {
        Command<Booking>((funds, booking) =>
            funds.Amount + booking.Amount < 0 ? Refuse("insufficient funds") : Persist(booking).Reply(static after => after));
        Event<Booking>(static (funds, booking) => new Funds(funds.Amount + booking.Amount));
        Query<GetFunds>(static funds => funds);
    }
}

/// <summary>A binary serializer, as the Orleans node has one.</summary>
internal sealed class AmountSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <summary>The settings that bind the serializer.</summary>
    public static string[] Settings =>
    [
        $"akka.actor.serializers.amount = \"{typeof(AmountSerializer).AssemblyQualifiedName}\"",
        $"akka.actor.serialization-bindings {{ \"{typeof(IAmount).AssemblyQualifiedName}\" = amount }}",
    ];

    public override int Identifier => 4714;

    public override string Manifest(object o) => o is Booking ? "b" : "f";

    public override byte[] ToBinary(object obj)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, ((IAmount)obj).Amount);
        return bytes;
    }

    public override object FromBinary(byte[] bytes, string manifest) => manifest switch
    {
        "b" => new Booking(BinaryPrimitives.ReadInt64LittleEndian(bytes)),
        "f" => new Funds(BinaryPrimitives.ReadInt64LittleEndian(bytes)),
        _ => throw new SerializationException($"The manifest {manifest} is unknown."),
    };
}
