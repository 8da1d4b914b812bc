name: quorate
runtime: python
