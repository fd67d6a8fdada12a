using Akka.Smr.Analyzers.Tests.Support;
using Microsoft.CodeAnalysis;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

public sealed class PlatformRuleTests
{
    private const string Loans = """
        using System.Globalization;
        using System.Text;
        using Akka.Smr.StateMachines;
        record Do<T>(string Text, double Rate, int Months);
        class Loans : StateMachineActor
        {
            readonly SortedSet<string> _names = new(StringComparer.InvariantCulture); // SMR0025

            public Loans()
            {
                Command<Do<int>>(loan => Math.Pow(1 + loan.Rate, loan.Months)); // SMR0025
                Command<Do<uint>>(loan => Math.Pow(2, loan.Rate)); // SMR0025
                Command<Do<long>>(loan => float.Log10(loan.Months)); // SMR0025
                Command<Do<ulong>>(loan => new[] { loan.Rate }.Sum(Math.Exp)); // SMR0025
                Command<Do<char>>(loan => new StringBuilder().AppendLine(loan.Text).ToString()); // SMR0025
                Command<Do<byte>>(loan => loan.Text + Environment.NewLine); // SMR0025
                Command<Do<sbyte>>(loan => loan.Text.ReplaceLineEndings()); // SMR0025
                Command<Do<bool>>(loan => Path.Combine("loans", loan.Text)); // SMR0025
                Command<Do<short>>(loan => TimeZoneInfo.FindSystemTimeZoneById(loan.Text).BaseUtcOffset); // SMR0025
                Command<Do<ushort>>(loan => loan.Rate.ToString(new CultureInfo(loan.Text))); // SMR0025
                Command<Do<float>>(Write);
                Command<Do<double>>(loan => Math.Pow(2, loan.Months) + Math.Sqrt(loan.Rate) + int.Log2(loan.Months));
                Command<Do<string>>(loan => loan.Text.ReplaceLineEndings("\n") + loan.Rate.ToString(new CultureInfo("")));
                Command<Do<int[]>>(loan => loan.Rate * Math.Pow(10, 6) / Math.Pow(1024, 3));
                Command<Do<long[]>>(loan => loan.Rate * Math.Pow(10, -6)); // SMR0025
                Command<Do<uint[]>>(loan => loan.Rate * Math.Pow(10, 30)); // SMR0025
                Command<Do<char[]>>(loan => CultureInfo.GetCultureInfo("").CompareInfo.Compare(loan.Text, "a", CompareOptions.Ordinal));
                Command<Do<bool[]>>(loan => CultureInfo.InvariantCulture.CompareInfo.Compare(loan.Text, "a")); // SMR0025
                Command<Do<Guid>>(loan => Fail(loan.Text + Environment.NewLine));
                Query<Do<decimal>>(loan => Math.Pow(loan.Rate, loan.Months) + _names.Count);
            }

            static string Write(Do<float> loan)
            {
                Console.Out.WriteLine(loan.Text);
                var writer = new StringWriter(CultureInfo.InvariantCulture);
                writer.WriteLine(loan.Text); // SMR0025
                return writer.ToString();
            }
        }
        """;

    [Fact]
    public async Task Results_that_depend_on_the_platform_are_warnings()
    {
        var project = new UserProject(("Loans.cs", Loans));

        await project.AssertExpectedDiagnostics();

        Assert.All(await UserProject.DiagnosticsOf(project.Compilation), found => Assert.Equal(DiagnosticSeverity.Warning, found.Severity));
    }
}
