using System.ComponentModel;
using System.Globalization;
using System.Runtime.Serialization;
using Newtonsoft.Json;

namespace Akka.Smr.Tests.StateMachines.Fidelity;

/// <summary>States, and the types that a deployment may change them to.</summary>
internal static class OutlineSamples
{
    [Flags]
    public enum Rights
    {
        Read = 1,
        Write = 2,
    }

    [Flags]
    public enum MoreRights
    {
        List = 1,
        Read = 2,
        [FormerName("Write")]
        Change = 4,
        Delete = 8,
    }

    public interface IPayment;

    public sealed record Line(int Count, int Price, int Code);

    public sealed record WithEnum(int Count, long Price, int? Code, DayOfWeek Day = DayOfWeek.Monday);

    [FormerName("Shop.EarlierLine")]
    public sealed record Renamed([FormerName("Count")] int Units, [property: JsonProperty("price")] int Cents, int Code, int Tax = 0);

    [DroppedMember("Code")]
    public sealed record Dropped(int Count, int Price);

    public sealed record Cached(int Count, int Price)
    {
        [Transient]
        public int Code { get; set; }
    }

    public sealed record Validating(int Count, int Price, int Code, bool IsActive = true)
    {
        public int Count { get; } = Count > 0 ? Count : throw new ArgumentOutOfRangeException(nameof(Count));

        public string Currency { get; init; } = "EUR";
    }

    public sealed record Retyped(int Count, int Price, string Code);

    public sealed record Padded(int Count, int Price, string Code)
    {
        public string Code { get; } = Code?.PadLeft(3, '0') ?? "";
    }

    public sealed record Initialized(int Count, int Price, string? Note = null)
    {
        public int Code { get; init; } = 9;
    }

    public sealed record Computed(int Count, int Price, int Code)
    {
        public int Total { get; init; } = Count * Price;
    }

    public sealed record Completed(int Count, int Price, int Code)
    {
        public string? Label { get; set; }

        [OnDeserialized]
        private void Complete(StreamingContext _) => Label ??= Code.ToString(CultureInfo.InvariantCulture);
    }

    public sealed record Guarded(int Count, int Price)
    {
        public int Code { get; init => field = Checked(value); }

        [DefaultValue(1)]
        public int Fees { get; init; }

        private int Checked(int code) => code >= Count ? code : throw new ArgumentOutOfRangeException(nameof(code));

        [OnDeserialized]
        private void Validate(StreamingContext _) => Checked(Code);
    }

    public sealed record Order(Line[] Lines);

    public sealed record TaxedLine(int Count, int Price, int Code, int Tax = 0, int Discount = 0);

    public sealed record TaxedOrder(TaxedLine[] Lines)
    {
        public TaxedLine[] Lines { get; } = [.. Lines.Select(static line => line with { Tax = 19 })];
    }

    public record Fee(int Cents);

    public sealed record LateFee(int Cents, int Days) : Fee(Cents);

    public sealed record Cash(int Cents) : IPayment;

    [FormerName("Shop.Cash")]
    public sealed record Coins(int Cents) : IPayment;

    public sealed record Card(int Cents) : IPayment;

    public sealed record Split(int Cents, IPayment Rest) : IPayment;

    public sealed record Folder<T>(int Size, Dictionary<T, Folder<T>> Children)
        where T : notnull;

    public sealed record Relinked(int Value, Relinked? Left = null, string? Right = null);

    public sealed record Tree(int Value, Tree? Left = null, Tree? Right = null);

    public sealed record NamedTree(int Value, NamedTree? Left = null, NamedTree? Right = null, string Name = "", NamedTree? Up = null);

    [DroppedMember("Right")]
    public sealed record Chain(int Value, Chain? Left = null);
}
