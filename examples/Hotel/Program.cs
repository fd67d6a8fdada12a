using Hotel;

HotelApplication.Build(WebApplication.CreateBuilder(args)).Run();
