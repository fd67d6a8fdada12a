using System.ComponentModel;
using System.Globalization;
using System.Runtime.Serialization;
using Akka.Smr.Tests.Serialization;
using Newtonsoft.Json;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>States, and the types that a deployment may change them to.</summary>
public abstract class OutlineSamples : ChangedTypesTest
{
    [Flags]
    private protected enum Rights
    {
        Read = 1,
        Write = 2,
    }

    [Flags]
    private protected enum MoreRights
    {
        List = 1,
        Read = 2,
        [FormerName("Write")]
        Change = 4,
        Delete = 8,
    }

    private protected interface IPayment;

    private protected sealed record Line(int Count, int Price, int Code);

    private protected sealed record WithEnum(int Count, long Price, int? Code, DayOfWeek Day = DayOfWeek.Monday);

    [FormerName("Shop.EarlierLine")]
    private protected sealed record Renamed([FormerName("Count")] int Units, [property: JsonProperty("price")] int Cents, int Code, int Tax = 0);

    [DroppedMember("Code")]
    private protected sealed record Dropped(int Count, int Price);

    private protected sealed record Cached(int Count, int Price)
    {
        [Transient]
        public int Code { get; set; }
    }

    private protected sealed record Validating(int Count, int Price, int Code, bool IsActive = true)
    {
        public int Count { get; } = Count > 0 ? Count : throw new ArgumentOutOfRangeException(nameof(Count));

        public string Currency { get; init; } = "EUR";
    }

    private protected sealed record Retyped(int Count, int Price, string Code);

    private protected sealed record Padded(int Count, int Price, string Code)
    {
        public string Code { get; } = Code?.PadLeft(3, '0') ?? "";
    }

    private protected sealed record Initialized(int Count, int Price, string? Note = null)
    {
        public int Code { get; init; } = 9;
    }

    private protected sealed record Computed(int Count, int Price, int Code)
    {
        public int Total { get; init; } = Count * Price;
    }

    private protected sealed record Completed(int Count, int Price, int Code)
    {
        public string? Label { get; set; }

        [OnDeserialized]
        private void Complete(StreamingContext _) => Label ??= Code.ToString(CultureInfo.InvariantCulture);
    }

    private protected sealed record Guarded(int Count, int Price)
    {
        public int Code { get; init => field = Checked(value); }

        [DefaultValue(1)]
        public int Fees { get; init; }

        private int Checked(int code) => code >= Count ? code : throw new ArgumentOutOfRangeException(nameof(code));

        [OnDeserialized]
        private void Validate(StreamingContext _) => Checked(Code);
    }

    private protected sealed record Order(Line[] Lines);

    private protected sealed record TaxedLine(int Count, int Price, int Code, int Tax = 0, int Discount = 0);

    private protected sealed record TaxedOrder(TaxedLine[] Lines)
    {
        public TaxedLine[] Lines { get; } = [.. Lines.Select(static line => line with { Tax = 19 })];
    }

    private protected record Fee(int Cents);

    private protected sealed record LateFee(int Cents, int Days) : Fee(Cents);

    private protected sealed record Cash(int Cents) : IPayment;

    [FormerName("Shop.Cash")]
    private protected sealed record Coins(int Cents) : IPayment;

    private protected sealed record Card(int Cents) : IPayment;

    private protected sealed record Split(int Cents, IPayment Rest) : IPayment;

    private protected sealed record Folder<T>(int Size, Dictionary<T, Folder<T>> Children)
        where T : notnull;

    private protected sealed record Relinked(int Value, Relinked? Left = null, string? Right = null);

    private protected sealed record Tree(int Value, Tree? Left = null, Tree? Right = null);

    private protected sealed record NamedTree(int Value, NamedTree? Left = null, NamedTree? Right = null, string Name = "", NamedTree? Up = null);

    [DroppedMember("Right")]
    private protected sealed record Chain(int Value, Chain? Left = null);
}
