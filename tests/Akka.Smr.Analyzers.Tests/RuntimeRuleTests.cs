using Akka.Smr.Analyzers.Tests.Support;
using Microsoft.CodeAnalysis;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>Tests the calls and conversions whose results differ between versions of .NET.</summary>
public sealed class RuntimeRuleTests
{
    private const string Fees = """
        using System.Buffers.Text;
        using System.Globalization;
        using System.IO.Compression;
        using System.Numerics;
        using Akka.Smr.StateMachines;
        enum Grade : byte { None }
        record Do(double Rate, float Share, decimal Price, int Count, TimeSpan Span, BigInteger Big, string Text, double? Maybe);
        class Fees : StateMachineActor
        {
            public Fees() => Command<Do>(fee => new object?[] { Differ(fee), Agree(fee) });

            static object?[] Differ(Do fee) =>
            [
                Math.Round(fee.Rate, 2), // SMR0025
                Math.Round(mode: MidpointRounding.AwayFromZero, digits: fee.Count, value: fee.Rate), // SMR0025
                MathF.Round(fee.Share, 2), // SMR0025
                double.Round(fee.Rate, 2), // SMR0025
                (decimal)fee.Span.TotalHours, // SMR0025
                (decimal?)fee.Maybe, // SMR0025
                (decimal)MathF.Floor(fee.Share), // SMR0025
                (decimal)(Half)fee.Share, // SMR0025
                new decimal(fee.Rate), // SMR0025
                Convert.ToDecimal(fee.Share), // SMR0025
                decimal.CreateChecked(fee.Rate), // SMR0025
                new[] { fee.Rate }.Select(Convert.ToDecimal).ToArray(), // SMR0025
                (double)fee.Price, // SMR0025
                (double)Math.Round(fee.Price, 20), // SMR0025
                decimal.ToSingle(fee.Price), // SMR0025
                Convert.ToDouble(fee.Price), // SMR0025
                double.CreateSaturating(fee.Price), // SMR0025
                (double)fee.Big, // SMR0025
                (double)(Int128)fee.Big, // SMR0025
                (byte)fee.Rate, // SMR0025
                (decimal)1.23, // SMR0025
                (char)fee.Share, // SMR0025
                (Grade)fee.Rate, // SMR0025
                (short)(Half)fee.Rate, // SMR0025
                (sbyte)Math.Clamp(fee.Rate, 0, 255), // SMR0025
                (byte)Math.Clamp(fee.Rate, 0, fee.Count), // SMR0025
                (byte)Math.Round(Math.Clamp(fee.Rate, 0, 256)), // SMR0025
                double.ConvertToInteger<ushort>(fee.Rate), // SMR0025
                double.DegreesToRadians(fee.Rate), // SMR0025
                Convert.FromBase64String(fee.Text), // SMR0025
                new GZipStream(new MemoryStream(), CompressionLevel.Fastest), // SMR0025
            ];

            static object?[] Agree(Do fee) =>
            [
                Math.Round(fee.Rate * 100) / 100, Math.Round(fee.Rate, 0), Math.Round(fee.Rate, MidpointRounding.AwayFromZero),
                Math.Round(fee.Price, 2), (decimal)0.5, (byte)2.5, (decimal)fee.Count, (decimal)(double)fee.Count, (double)fee.Count,
                (decimal)Math.Ceiling(fee.Span.TotalHours), (double)Math.Round(fee.Price), (float)fee.Rate, (BigInteger)fee.Rate,
                decimal.Parse(fee.Rate.ToString("G15", CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture),
                double.Parse(fee.Price.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture), new decimal(fee.Count),
                (int)fee.Rate, (byte)(int)fee.Rate, checked((byte)fee.Rate), checked((short)(Half)fee.Rate), (byte)fee.Price,
                (byte)Math.Clamp(fee.Rate, 0, 255), Convert.ToByte(fee.Rate), byte.CreateSaturating(fee.Rate),
                (byte)Math.Round(Math.Clamp(fee.Rate, 0, 255)),
                double.ConvertToInteger<int>(fee.Rate), Convert.FromBase64String("QQ=="), Convert.ToBase64String([1]),
                Base64.DecodeFromUtf8("QQ=="u8, new byte[1], out _, out _), new GZipStream(new MemoryStream(), CompressionMode.Decompress),
            ];
        }
        """;

    private const string Parking = """
        using Akka.Smr.Aggregates;
        record Park(TimeSpan Span);
        record Parked(TimeSpan Span, decimal Fee);
        record GetHours;
        record Ticket(decimal Hours);
        class Garage : Aggregate<Ticket>
        {
            public Garage() : base(new Ticket(0))
            {
                Command<Park>((ticket, park) => Persist(new Parked(park.Span, (decimal)park.Span.TotalHours)));
                Event<Parked>((ticket, parked) => new Ticket((decimal)parked.Span.TotalHours)); // SMR0025
                Query<GetHours>(ticket => (double)ticket.Hours);
            }
        }
        """;

    [Fact]
    public async Task Results_that_depend_on_the_runtime_are_warnings_and_the_advised_forms_are_not()
    {
        var project = new UserProject(("Fees.cs", Fees));

        await project.AssertExpectedDiagnostics();

        Assert.All(await project.Diagnostics(), found => Assert.Equal(DiagnosticSeverity.Warning, found.Severity));
    }

    [Fact]
    public Task Conversion_in_an_aggregate_is_reported_only_in_its_event_handler() =>
        new UserProject(("Garage.cs", Parking)).AssertExpectedDiagnostics();

    [Fact]
    public async Task Message_has_the_advised_form_and_warns_that_it_changes_deployed_results()
    {
        var found = Assert.Single(await Handler.Of("return Math.Round(command.Numbers[0], 2);").Diagnostics());

        Assert.Matches(@"version of \.NET.*Math\.Round\(x \* 100\) / 100.*\[StateMachineVersion\]", found.ToString());
    }
}
