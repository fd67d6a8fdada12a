using FluentValidation;
using static LanguageExt.Prelude;

namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>The values and results of further libraries.</summary>
public static class Packages
{
    public static DomainModel Units => OfValues(
        "units-net", step => UnitsNet.Mass.FromPounds(step * 1.234567), mass => $"{mass.Value} {mass.Unit}") with
    {
        Expected = Verdict.Refused,
    };

    public static DomainModel Iban => OfValues(
        "iban", _ => new IbanNet.IbanParser(IbanNet.Registry.IbanRegistry.Default).Parse("NL91ABNA0417164300"), iban => $"{iban}");

    public static DomainModel LanguageExtValues => OfValues(
        "language-ext",
        step => (step % 2 == 0 ? LanguageExt.Option<int>.None : Some(step), Seq(1, step), Map(("a", step)), HashMap(("b", step))),
        all => $"{all}");

    public static DomainModel Results => OfReplies(
        "library-results",
        step => (
            step % 2 == 0 ? Left<string, int>("no") : Right<string, int>(step),
            step % 2 == 0 ? FluentResults.Result.Fail<int>("taken") : FluentResults.Result.Ok(step),
            step % 2 == 0 ? Ardalis.Result.Result<int>.NotFound("gone") : Ardalis.Result.Result<int>.Success(step),
            new Rules().Validate(new Added<int>(step))),
        all => $"{all.Item1} {all.Item2} {all.Item3.Status} {all.Item3.Value} {all.Item4}");

    public static DomainModel ErrorOrReply => OfReplies<ErrorOr.ErrorOr<int>>(
        "error-or", step => step % 2 == 0 ? ErrorOr.Error.Conflict("seat.taken") : step,
        one => one.IsError ? one.FirstError.Code : $"{one.Value}") with
    {
        Expected = Verdict.Refused,
    };

    public sealed class ErrorOrConverter() : ConverterTests.Converter<ErrorOr.ErrorOr<int>, (string? Conflict, int Value)>(
        static one => one.IsError ? (one.FirstError.Code, 0) : (null, one.Value),
        static stored => stored.Conflict is { } code ? ErrorOr.Error.Conflict(code) : stored.Value);

    public sealed class MassConverter() : ConverterTests.Converter<UnitsNet.Mass, (double Value, UnitsNet.Units.MassUnit Unit)>(
        static mass => (mass.Value, mass.Unit), static stored => new(stored.Value, stored.Unit));

    private sealed class Rules : AbstractValidator<Added<int>>
    {
        public Rules() => RuleFor(added => added.Value).LessThan(2);
    }
}
